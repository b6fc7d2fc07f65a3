package io.lockstep.node.raft.group;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.log.GuardedLogStorage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses a background thread to finish migrating the Raft log from its old format (RocksDB) to segment files. Each append
 * to the log also migrates some entries, but an idle cluster appends too rarely to finish the migration that way.
 */
public final class BackgroundLogMigrator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundLogMigrator.class);

    /** The pause between two steps, in which a waiting append can lock the log. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final RaftGroup group;

    /**
     * This executor has a thread only during the migration. While that thread is busy, it discards the tasks of further
     * ticks.
     */
    private final ExecutorService thread = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> DaemonThreads.newThread(task, "lockstep-log-move"),
            new ThreadPoolExecutor.DiscardPolicy());

    public BackgroundLogMigrator(RaftGroup group) {
        this.group = group;
    }

    public void onTick() {
        group.storage().filter(GuardedLogStorage::isMigrating).ifPresent(log -> thread.execute(() -> move(log)));
    }

    private void move(GuardedLogStorage log) {
        while (log.isMigrating() && !thread.isShutdown()) {
            log.migrationStep();
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Returns a status to print after the member's name while the migration runs or has failed; otherwise "". */
    public String note() {
        return group.storage().map(GuardedLogStorage::migrationStatus).orElse("");
    }

    @Override
    public void close() {
        DaemonThreads.finish(thread, LOG);
    }
}
