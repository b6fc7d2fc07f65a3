package io.lockstep.node.state.apply;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background work of the replicated state. It flushes memtables, removes compacted history, and invalidates
 * views that readers have held for too long. Each task on the background thread is short, so that a flush never has to
 * wait long.
 */
final class StateHousekeeping implements AutoCloseable {
    private final LongSupplier nanoTime;
    private final ReadViewPublisher views;
    private final Executor background;
    private final MemtableFlushPolicy flushPolicy;
    private final HistoryCompactionScheduler history;
    private final RocksDbCompactionScheduler compactionScheduler;
    /**
     * RocksDB compactions (merges) have their own thread: they take longer the more history is kept, and flushes must
     * not wait for them.
     */
    private final HousekeepingThread mergeThread = new HousekeepingThread("lockstep-merge");

    /**
     * Ensures that at most one flush is queued. Set by the apply thread or the caller of {@link #tick}, cleared by the
     * background thread.
     */
    private final AtomicBoolean flushQueued = new AtomicBoolean();

    /** Incremented by the background thread before and after each of its flushes, and read by the watchdog. */
    private final AtomicLong flushCounter = new AtomicLong();

    private @Nullable HousekeepingThread ownThread;
    /** Set by the thread that closes the state. The background and merge threads then drop their queued tasks. */
    private volatile boolean closed;

    StateHousekeeping(StateDependencies dependencies, ReadViewPublisher views, Executor background) {
        this.nanoTime = dependencies.nanoTime();
        this.views = views;
        this.background = untilClosed(background);
        this.flushPolicy = new MemtableFlushPolicy(
                dependencies.limits().flush(), dependencies.config().memberId());
        this.compactionScheduler = new RocksDbCompactionScheduler(views, untilClosed(mergeThread), nanoTime);
        this.history =
                new HistoryCompactionScheduler(dependencies, views, this.background, compactionScheduler::request);
    }

    private Executor untilClosed(Executor executor) {
        return task -> executor.execute(() -> {
            if (!closed) {
                task.run();
            }
        });
    }

    /** Takes ownership of the thread, so that {@link #close} stops it. */
    void ownThread(HousekeepingThread thread) {
        ownThread = thread;
    }

    /** Counts a batch that the apply thread has written, and schedules a flush if one is due. */
    void written(MemtableFlushPolicy.Batch batch) {
        flushPolicy.written(batch, nanoTime.getAsLong());
        flushIfDue();
    }

    void tick() {
        flushIfDue();
        views.cutOffOld();
        compactionScheduler.tick();
    }

    private void flushIfDue() {
        if (flushPolicy.isDue(nanoTime.getAsLong()) && flushQueued.compareAndSet(false, true)) {
            background.execute(() -> {
                flushQueued.set(false);
                flushCounter.incrementAndGet();
                try {
                    flushIfSpace();
                } finally {
                    flushCounter.incrementAndGet();
                }
            });
        }
    }

    /**
     * Flushes unless the disk is full. On a full disk the flush remains due, and the Raft log keeps the writes durable
     * in the meantime.
     */
    void flushIfSpace() {
        OpenStateDatabase state = views.state();
        state.use(() -> {
            if (state.database().hasSpaceToFlush()) {
                flush();
            }
        });
    }

    long flushCounter() {
        return flushCounter.get();
    }

    void flush() {
        long bytes = flushPolicy.flushing();
        OpenStateDatabase state = views.state();
        state.use(() -> {
            state.database().flush();
            state.database().adaptMerges(bytes);
            compactionScheduler.flushed();
        });
    }

    /** See {@link HistoryCompactionScheduler#removeUpTo}. */
    void compactTo(OpenStateDatabase state, long revision) {
        history.removeUpTo(state, revision);
    }

    CompletableFuture<Void> compacted(long revision) {
        return history.removed(revision);
    }

    @Override
    public void close() {
        closed = true;
        views.state().database().cancelCompaction();
        mergeThread.close();
        if (ownThread != null) {
            ownThread.close();
        }
    }
}
