package io.lockstep.node.apply;

import io.lockstep.node.mvcc.DeadValues;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Removes compacted history from disk. Rows are deleted in short steps ({@link io.lockstep.node.mvcc.Compactor}), so
 * that flushes on the same thread never wait long. Disk space is freed by a later merge, which rewrites all remaining
 * history on a thread of its own.
 */
final class HistoryRemoval {
    /** After each step the thread rests this many times as long as the step took: writes need the same database and the same cores. */
    private static final int RESTS_PER_STEP = 5;

    /** Limits the pause between two steps, because flushes run on the same thread and have to wait for it. */
    private static final long MAX_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** If fewer revisions were removed, freeing their space is left to RocksDB's own merges. */
    private static final int MIN_REVISIONS_PER_MERGE = 10_000;

    private final LongSupplier nanoTime;
    private final PublishedViews views;
    private final Executor background;
    private final Executor merges;
    /** Set by the background thread when it asks for a merge, cleared by the merge thread when it starts one: at most one waits. */
    private final AtomicBoolean mergeQueued = new AtomicBoolean();
    /** The same for a merge of large values, but cleared when it ends. */
    private final AtomicBoolean valuesQueued = new AtomicBoolean();
    /**
     * The futures that wait for history to be removed, by revision. Guarded by itself: callers of {@link #removed} add
     * them, and the background thread completes them.
     */
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();

    /** The revision up to which history had been removed at the last merge. Background thread only. */
    private long mergedTo;

    HistoryRemoval(StateSetup setup, PublishedViews views, Executor background, Executor merges) {
        this.nanoTime = setup.nanoTime();
        this.views = views;
        this.background = background;
        this.merges = merges;
        this.mergedTo = views.live().compactor().doneTo();
    }

    /** Starts or continues to remove history up to a compact revision that is published. */
    void removeUpTo(LiveState state, long revision) {
        background.execute(() -> {
            long startNanos = nanoTime.getAsLong();
            if (state == views.live() && state.use(() -> state.compactor().step(revision))) {
                afterStep(state, revision, nanoTime.getAsLong() - startNanos);
            }
        });
    }

    private void afterStep(LiveState state, long revision, long stepNanos) {
        long doneTo = state.compactor().doneTo();
        if (doneTo < revision) {
            rest(RESTS_PER_STEP * stepNanos);
            removeUpTo(state, revision);
        } else {
            completeWaiters(doneTo);
            mergeIfWorthwhile(revision);
            mergeValuesIfDue();
        }
    }

    private static void rest(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(nanos, MAX_REST_NANOS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Merges only if at least as many revisions were removed since the last merge as remain, because a merge rewrites
     * all that remain.
     */
    private void mergeIfWorthwhile(long revision) {
        long kept = views.newest().revision() - revision;
        if (revision - mergedTo >= Math.max(MIN_REVISIONS_PER_MERGE, kept)) {
            mergedTo = revision;
            if (mergeQueued.compareAndSet(false, true)) {
                merges.execute(() -> {
                    mergeQueued.set(false);
                    merge(views.live());
                });
            }
        }
    }

    /**
     * Merges if history is spread over too many table files. Called after each flush, which adds one, however small.
     */
    void mergeIfScattered() {
        mergeValuesIfDue();
        if (views.live().compactor().isScattered()) {
            merges.execute(() -> {
                LiveState state = views.live();
                state.use(() -> {
                    // Check again: another merge may have been running when this one was requested.
                    if (state.compactor().isScattered()) {
                        merge(state);
                    }
                });
            });
        }
    }

    private void mergeValuesIfDue() {
        LiveState state = views.live();
        DeadValues values = state.compactor().deadValues();
        state.use(() -> {
            if (values.isMergeDue() && valuesQueued.compareAndSet(false, true)) {
                merges.execute(() -> {
                    try {
                        state.use(() -> {
                            views.refresh();
                            values.merge();
                        });
                    } finally {
                        valuesQueued.set(false);
                    }
                });
            }
        });
    }

    private void merge(LiveState state) {
        state.use(() -> {
            // The newest view would keep the removed rows on disk.
            views.refresh();
            state.compactor().merge();
        });
    }

    /** Completes once all history up to this revision is removed. Any thread. */
    CompletableFuture<Void> removed(long revision) {
        synchronized (waiters) {
            if (views.live().compactor().doneTo() >= revision) {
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
