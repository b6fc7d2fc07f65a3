package io.lockstep.node.state.apply;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Schedules the deletion of compacted history from the database. The rows are deleted in short steps
 * ({@link io.lockstep.node.state.mvcc.Compactor}), because memtable flushes run on the same thread and must never wait
 * long. Deleting the rows does not free their disk space. That happens later, in the work that
 * {@link RocksDbCompactionScheduler} schedules.
 */
final class HistoryCompactionScheduler {
    /**
     * After each step the thread pauses this many times as long as the step took, to leave the disk and CPU to writes.
     */
    private static final int RESTS_PER_STEP = 5;

    /** Limits the pause between two steps, because flushes run on the same thread and have to wait for it. */
    private static final long MAX_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LongSupplier nanoTime;
    private final ReadViewPublisher views;
    private final Executor background;
    private final Runnable afterRemoval;
    /**
     * The futures that wait for history to be removed, by revision. Guarded by itself: callers of {@link #removed} add
     * them, and the background thread completes them.
     */
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();

    HistoryCompactionScheduler(
            StateDependencies dependencies, ReadViewPublisher views, Executor background, Runnable afterRemoval) {
        this.nanoTime = dependencies.nanoTime();
        this.views = views;
        this.background = background;
        this.afterRemoval = afterRemoval;
    }

    /** Starts or continues to remove history up to a compact revision that is published. */
    void removeUpTo(OpenStateDatabase state, long revision) {
        background.execute(() -> {
            long startNanos = nanoTime.getAsLong();
            if (state == views.state() && state.use(() -> state.compactor().step(revision))) {
                afterStep(state, revision, nanoTime.getAsLong() - startNanos);
            }
        });
    }

    private void afterStep(OpenStateDatabase state, long revision, long stepNanos) {
        long doneTo = state.compactor().doneTo();
        if (doneTo < revision) {
            rest(RESTS_PER_STEP * stepNanos);
            removeUpTo(state, revision);
        } else {
            completeWaiters(doneTo);
            afterRemoval.run();
        }
    }

    private static void rest(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(nanos, MAX_REST_NANOS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Completes once all history up to this revision is removed. Any thread. */
    CompletableFuture<Void> removed(long revision) {
        synchronized (waiters) {
            if (views.state().compactor().doneTo() >= revision) {
                return CompletableFuture.completedFuture(null);
            }
            return waiters.computeIfAbsent(revision, r -> new CompletableFuture<>())
                    .copy();
        }
    }

    private void completeWaiters(long revision) {
        NavigableMap<Long, CompletableFuture<Void>> done;
        synchronized (waiters) {
            NavigableMap<Long, CompletableFuture<Void>> reached = waiters.headMap(revision, true);
            done = new TreeMap<>(reached);
            reached.clear();
        }
        done.values().forEach(waiter -> waiter.complete(null));
    }
}
