package io.lockstep.node.state.apply;

import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.mvcc.ClusterMetadata;
import io.lockstep.node.state.mvcc.Compactor;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.LargeDeletion;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.mvcc.SnapshotReadView;
import io.lockstep.node.state.mvcc.StatePosition;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.writer.DeduplicationSummary;
import io.lockstep.proto.file.FreeSpace;
import io.lockstep.proto.log.Command;
import java.util.List;

/**
 * The open RocksDB database of the replicated state, together with the changes that are not written to it yet and all
 * in-memory data that is derived from it. When a snapshot is installed, this whole object is replaced.
 *
 * <p>Only the apply thread may use this class, except for these methods: {@link #use}, {@link #ifWhole},
 * {@code stopWaiting}, {@link #database}, {@link #compactor}, {@link #deduplication} and {@link #level}.
 */
final class OpenStateDatabase {
    private final StateDependencies dependencies;
    private final Database database;
    /** The unwritten changes. They overlay the database, so that each command sees the changes of earlier ones. */
    private final ApplyBatch batch;

    private final FallbackCheckpoint fallback;
    private final MvccWriter writer;
    private final CommandExecutor executor;
    private final Compactor compactor;

    /** How much of the log the database contains. This field and the next two exclude the unwritten batch. */
    private AppliedPosition position;

    private ClusterMetadata cluster;
    private Permissions permissions;
    /** Whether a command in the batch may have changed the member list, the alarms, the site record or the level. */
    private boolean clusterChanged;
    /** Written by the apply thread, read by threads that propose commands. */
    private volatile ClusterFeatureLevel level;

    /** Written by the apply thread, read by the threads that issue tickets and by the clock thread. */
    private volatile DeduplicationSummary deduplication;

    OpenStateDatabase(Database database, StateDependencies dependencies) {
        StateMetadataRows.Position stored = StateMetadataRows.position(database);
        this.dependencies = dependencies;
        this.database = database;
        LargeDeletion.removeUnfinished(database, stored.revisions());
        this.fallback = new FallbackCheckpoint(
                database, dependencies.directory(), bytes -> FreeSpace.fits(database.directory(), bytes));
        this.batch = new ApplyBatch(database, dependencies.limits().batch().pieceBytes(), fallback);
        this.writer = new MvccWriter(
                batch, stored.revisions(), dependencies.limits().batch().commandChangeBytes());
        this.executor = new CommandExecutor(dependencies, batch, writer);
        this.compactor =
                new Compactor(database, dependencies.limits().maintenance().compactionStepChanges());
        this.position = stored.applied();
        this.permissions = executor.auth().permissions();
        this.cluster = readCluster();
        this.level = readLevel();
        this.deduplication = executor.deduplication().summary();
    }

    private ClusterMetadata readCluster() {
        return new ClusterMetadata(
                dependencies.config().clusterId(),
                StateMetadataRows.members(database),
                StateMetadataRows.gone(database),
                executor.alarms().raised(),
                executor.sites().record(),
                executor.shares().shares());
    }

    private ClusterFeatureLevel readLevel() {
        return new ClusterFeatureLevel(StateMetadataRows.levelInUse(database), cluster.members());
    }

    /**
     * Called before commands that need this feature level. The cluster's level rises with the first such command, and
     * not as soon as all members support it, so that members can be downgraded until then. The level follows from the
     * log alone, so all members agree on it.
     */
    void raiseLevel(int featureLevel) {
        if (featureLevel > level.inUse() && featureLevel > StateMetadataRows.levelInUse(batch)) {
            int format = StateFormatVersion.of(featureLevel);
            // Write the FORMAT file first: after a crash, older software must not open a state with newer commands.
            dependencies.directory().writeFormat(format);
            StateMetadataRows.putIdentity(
                    batch,
                    new StateMetadataRows.Identity(format, dependencies.config().clusterId()));
            batch.commitCommand();
            executor.useLevel(featureLevel);
            clusterChanged = true;
        }
    }

    /** See {@link CommandExecutor#beginEntry}. */
    boolean beginEntry(long millis) {
        return executor.beginEntry(millis);
    }

    CommandExecutor.Outcome execute(Command command, long term, boolean wantsResponse) {
        clusterChanged |= CommandKind.of(command).effect() == CommandKind.Effect.CLUSTER;
        return executor.execute(command, term, wantsResponse);
    }

    long batchBytes() {
        return batch.sizeBytes();
    }

    /** The number of keys that the unwritten batch puts. */
    long batchPuts() {
        return writer.puts();
    }

    /** Whether the batch must be written before the next command. */
    boolean isBatchFull() {
        return batch.sizeBytes() >= dependencies.limits().batch().bytes() || batch.mustBeWritten();
    }

    /** The revisions after the last executed command, even if its batch is not written yet. */
    RevisionBounds revisions() {
        return writer.revisions();
    }

    List<AuthEvent> takeAuthEvents() {
        return executor.auth().takeEvents();
    }

    /** Writes the batch and the position that it reaches, in one write (invariant I3). Returns which keys changed. */
    List<KeyChange> write(AppliedPosition reached) {
        List<KeyChange> changes = writer.endBatch();
        executor.shares().endBatch();
        StateMetadataRows.putPosition(batch, reached, writer.revisions());
        batch.write();
        position = reached;
        deduplication = executor.deduplication().summary();
        permissions = executor.auth().permissions();
        if (clusterChanged || !cluster.site().equals(executor.sites().record())) {
            clusterChanged = false;
            cluster = readCluster();
            level = readLevel();
        } else if (cluster.shares() != executor.shares().shares()) {
            cluster = cluster.withShares(executor.shares().shares());
        }
        return changes;
    }

    /** Returns a view of the database without the unwritten batch. The caller must close it. */
    SnapshotReadView newView() {
        return new SnapshotReadView(
                database.snapshot(),
                writer.revisions(),
                new StatePosition(position.index(), position.term(), position.begunIndex()),
                cluster,
                permissions,
                writer.counts(),
                writer.regressionIndex());
    }

    /**
     * Runs the work while holding the database open. Returns false and does nothing if the database is already closed,
     * for example after a snapshot replaced it. Any thread.
     */
    boolean use(Runnable work) {
        if (!database.tryAcquire()) {
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            database.release();
        }
    }

    /** See {@link FallbackCheckpoint#ifWhole}. */
    boolean ifWhole(Runnable work) {
        return fallback.ifWhole(work);
    }

    /** See {@link FallbackCheckpoint#stopWaiting}. */
    void stopWaiting() {
        fallback.stopWaiting();
    }

    /** Closes the database, without the batch that a failure may have left unwritten. */
    void close() {
        try (database) {
            writer.discardBatch();
        }
    }

    AppliedPosition position() {
        return position;
    }

    Database database() {
        return database;
    }

    Compactor compactor() {
        return compactor;
    }

    DeduplicationSummary deduplication() {
        return deduplication;
    }

    ClusterFeatureLevel level() {
        return level;
    }

    /** All leases in the database, ignoring the unwritten batch. */
    Iterable<Lease> leases() {
        return new LeaseReader(database).all();
    }
}
