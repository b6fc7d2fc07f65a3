package io.lockstep.node.serve.upkeep;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.snapshot.SnapshotCoordinator;
import io.lockstep.node.state.apply.ReplicatedState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves a defragmentation: compacts RocksDB's files, and replaces the snapshot, which still links the old ones. */
public final class Defragmenter {
    private final ReplicatedState state;
    private final SnapshotCoordinator snapshots;
    private final SpaceGuard space;
    private final Executor threads;

    /** The running or last defragmentation. Guarded by this, because any thread that serves clients may start one. */
    private CompletableFuture<Void> compacting = CompletableFuture.completedFuture(null);

    public Defragmenter(ReplicatedState state, SnapshotCoordinator snapshots, SpaceGuard space, Executor threads) {
        this.state = state;
        this.snapshots = snapshots;
        this.space = space;
        this.threads = threads;
    }

    /** Compacts the state's files. A call made while a compaction is running waits for that compaction. */
    public synchronized CompletableFuture<Void> compactFiles() {
        if (compacting.isDone()) {
            compacting = CompletableFuture.runAsync(this::defragment, threads);
        }
        return compacting.copy();
    }

    private void defragment() {
        boolean hadSpace = state.compactFiles();
        snapshots.renew().join();
        space.measure(); // so that the next write sees the freed space
        if (!hadSpace) {
            throw new KvException.Failed(KvError.NO_SPACE_TO_DEFRAGMENT);
        }
    }
}
