package io.lockstep.node.state.apply;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The background work of a state: flushing, removing compacted history, and invalidating views that are held for too
 * long. Each task on the background thread is short, so that a flush never waits long.
 */
final class Housekeeping implements AutoCloseable {
    private final LongSupplier nanoTime;
    private final PublishedViews views;
    private final Executor background;
    private final FlushRule flushRule;
    private final HistoryRemoval history;
    private final Merges merges;
    /** Merges have their own thread: they take longer the more history is kept, and flushes must not wait for them. */
    private final HousekeepingThread mergeThread = new HousekeepingThread("lockstep-merge");

    /**
     * Ensures that at most one flush is queued. Set by the apply thread or the caller of {@link #tick}, cleared by the
     * background thread.
     */
    private final AtomicBoolean flushQueued = new AtomicBoolean();

    /** Incremented by the background thread before and after each of its flushes, and read by the watchdog. */
    private final AtomicLong flushMark = new AtomicLong();

    private @Nullable HousekeepingThread ownThread;
    /** Set by the thread that closes the state. The background and merge threads then drop their queued tasks. */
    private volatile boolean closed;

    Housekeeping(StateSetup setup, PublishedViews views, Executor background) {
        this.nanoTime = setup.nanoTime();
        this.views = views;
        this.background = untilClosed(background);
        this.flushRule = new FlushRule(setup.limits().flush(), setup.config().memberId());
        this.merges = new Merges(views, untilClosed(mergeThread), nanoTime);
        this.history = new HistoryRemoval(setup, views, this.background, merges::request);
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
    void written(FlushRule.Batch batch) {
        flushRule.written(batch, nanoTime.getAsLong());
        flushIfDue();
    }

    void tick() {
        flushIfDue();
        views.cutOffOld();
        merges.tick();
    }

    private void flushIfDue() {
        if (flushRule.isDue(nanoTime.getAsLong()) && flushQueued.compareAndSet(false, true)) {
            background.execute(() -> {
                flushQueued.set(false);
                flushMark.incrementAndGet();
                try {
                    flush();
                } finally {
                    flushMark.incrementAndGet();
                }
            });
        }
    }

    long flushMark() {
        return flushMark.get();
    }

    void flush() {
        long bytes = flushRule.flushing();
        LiveState state = views.live();
        state.use(() -> {
            state.database().flush();
            state.database().adaptMerges(bytes);
            merges.flushed();
        });
    }

    /** See {@link HistoryRemoval#removeUpTo}. */
    void compactTo(LiveState state, long revision) {
        history.removeUpTo(state, revision);
    }

    CompletableFuture<Void> compacted(long revision) {
        return history.removed(revision);
    }

    @Override
    public void close() {
        closed = true;
        views.live().database().cancelCompaction();
        mergeThread.close();
        if (ownThread != null) {
            ownThread.close();
        }
    }
}
