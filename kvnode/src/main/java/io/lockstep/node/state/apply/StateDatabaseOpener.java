package io.lockstep.node.state.apply;

import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.log.MemberRecord;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens the RocksDB database of the replicated state. It opens the existing database at a restart, creates a new
 * database at the first start, and opens the database from a snapshot when the snapshot is installed. All of these
 * databases share one block cache.
 */
final class StateDatabaseOpener implements AutoCloseable {
    private final StateDependencies dependencies;
    private final StateDirectory directory;
    private final StorageMemory memory;

    StateDatabaseOpener(StateDependencies dependencies) {
        this.dependencies = dependencies;
        this.directory = dependencies.directory();
        StateLimits.Memory limits = dependencies.limits().memory();
        this.memory = new StorageMemory(limits.blockCacheBytes(), limits.memtableBytes());
    }

    OpenStateDatabase openOrCreate() {
        Optional<Path> current = directory.current();
        directory.sweepAllBut(current);
        Path path = current.orElseGet(directory::nextDatabase);
        Database database = Database.open(path, memory);
        try {
            if (current.isEmpty()) {
                create(database);
                directory.makeCurrent(path);
            } else {
                requireIdentity(database);
            }
            OpenStateDatabase opened = new OpenStateDatabase(database, dependencies);
            directory.markCreated(StateFormatVersion.of(opened.level().inUse()));
            return opened;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    private void create(Database database) {
        ApplyBatch first = new ApplyBatch(database);
        StateMetadataRows.putIdentity(
                first,
                new StateMetadataRows.Identity(
                        StateFormatVersion.FIRST, dependencies.config().clusterId()));
        for (MemberRecord founder : dependencies.config().initialMembers()) {
            StateMetadataRows.putMember(first, founder);
        }
        first.write();
        database.flush();
    }

    /** @throws StateOpenException if this software can't use the database as a state */
    static StateMetadataRows.Identity identity(Database database) {
        StateMetadataRows.Identity identity = StateMetadataRows.identity(database);
        if (identity == null) {
            throw new StateOpenException("the database in " + database.directory() + " is not a Lockstep database");
        }
        StateFormatVersion.require(identity.format(), "the state in " + database.directory());
        return identity;
    }

    private void requireIdentity(Database database) {
        StateMetadataRows.Identity identity = identity(database);
        long clusterId = dependencies.config().clusterId();
        if (identity.clusterId() != clusterId) {
            throw new StateOpenException("the state in " + database.directory() + " belongs to cluster "
                    + Long.toHexString(identity.clusterId()) + ", but this member to cluster "
                    + Long.toHexString(clusterId)
                    + ": put this member's own state back, or see docs/operate/recovery.md");
        }
    }

    /**
     * Opens a copy of the checkpoint, and makes it the state that the next start opens.
     *
     * @throws ApplyException the checkpoint is unusable; the current state is untouched
     */
    OpenStateDatabase install(Path checkpoint, OpenStateDatabase current) {
        Path path = directory.importCheckpoint(checkpoint);
        Database database = Database.open(path, memory);
        OpenStateDatabase installed;
        try {
            requireIdentity(database);
            installed = new OpenStateDatabase(database, dependencies);
            requireNotOlder(installed, current);
        } catch (RuntimeException e) {
            database.closeThen(() -> StateDirectory.delete(path));
            throw e instanceof StateOpenException ? new ApplyException(String.valueOf(e.getMessage()), e) : e;
        }
        if (installed.level().inUse() > current.level().inUse()) {
            directory.writeFormat(StateFormatVersion.of(installed.level().inUse()));
        }
        // After a crash before this step the node has the old state, after it the new one.
        directory.makeCurrent(path);
        return installed;
    }

    private static void requireNotOlder(OpenStateDatabase installed, OpenStateDatabase current) {
        if (installed.position().index() < current.position().index()) {
            throw new ApplyException("the checkpoint ends at log entry "
                    + installed.position().index() + ", but this member has already applied entry "
                    + current.position().index());
        }
    }

    /** Frees the memory that the databases share. Close the databases first. */
    @Override
    public void close() {
        memory.close();
    }
}
