package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.Compactor;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Schedules the RocksDB compactions that RocksDB would never start by itself. These compactions free the disk space of
 * compacted history and of its values, and combine small SST files. The code calls them <em>merges</em>, to distinguish
 * them from the compaction of history in etcd's API.
 *
 * <p>The merges run in rounds. Each round decides what to do based only on what is on disk. A restart therefore loses
 * no pending work, and a store is cleaned up no matter how old it is.
 *
 * <p>The methods are synchronized, because the merge thread runs the rounds and any other thread may request a round.
 */
final class RocksDbCompactionScheduler {
    private static final long ROUND_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MOST_FLUSHES_A_ROUND = 32;

    private final ReadViewPublisher views;
    private final Executor thread;
    private final LongSupplier nanoTime;

    private boolean queued;
    private long requestedNanos;
    private int flushes;

    RocksDbCompactionScheduler(ReadViewPublisher views, Executor thread, LongSupplier nanoTime) {
        this.views = views;
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.requestedNanos = nanoTime.getAsLong();
    }

    synchronized void tick() {
        if (nanoTime.getAsLong() - requestedNanos >= ROUND_NANOS) {
            request();
        }
    }

    synchronized void flushed() {
        if (++flushes >= MOST_FLUSHES_A_ROUND) {
            request();
        }
    }

    /** Requests a round. At most one is queued. */
    synchronized void request() {
        requestedNanos = nanoTime.getAsLong();
        flushes = 0;
        if (!queued) {
            queued = true;
            thread.execute(this::round);
        }
    }

    private void round() {
        synchronized (this) {
            queued = false;
        }
        OpenStateDatabase state = views.state();
        // A merge that reads a damaged file would stop the node, although the node can still vote.
        if (!state.database().corruptionMarker().isFound()) {
            state.use(() -> merge(state));
        }
    }

    private void merge(OpenStateDatabase state) {
        Compactor compactor = state.compactor();
        if (compactor.isMergeDue()) {
            views.refresh();
            compactor.merge();
        }
        if (compactor.valueCollector().isMergeDue()) {
            views.refresh();
            compactor.valueCollector().merge();
        }
        state.database().joinSmallTables();
    }
}
