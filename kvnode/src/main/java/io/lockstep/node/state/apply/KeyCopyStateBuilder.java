package io.lockstep.node.state.apply;

import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.lease.LeaseCopyWriter;
import io.lockstep.node.state.lease.LeaseTable.Attachment;
import io.lockstep.node.state.mvcc.KeyCopyWriter;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.MutationBatch;
import io.lockstep.node.state.storage.StorageMemory;
import java.nio.file.Path;
import java.util.Set;

/**
 * Builds a state from the keys that another store has at one revision. The keys keep their revisions, versions and
 * leases.
 *
 * <p>A node does not start directly from the resulting state. Instead, the state is turned into a backup, from which
 * the members of a new cluster are restored. This class is not thread-safe.
 */
public final class KeyCopyStateBuilder implements AutoCloseable {
    private static final long MEMORY_BYTES = 64L << 20;
    private static final long BYTES_A_WRITE = 4L << 20;

    private final StorageMemory memory = new StorageMemory(MEMORY_BYTES, MEMORY_BYTES);
    private final long revision;
    private final Database database;
    private final KeyCopyWriter keys;
    private final LeaseCopyWriter leases = new LeaseCopyWriter();
    private MutationBatch rows;

    /** @param directory where to create the database; must be absent or empty */
    public KeyCopyStateBuilder(Path directory, long revision) {
        this.revision = revision;
        this.database = Database.open(directory, memory);
        this.keys = new KeyCopyWriter(revision);
        this.rows = database.newMutations();
    }

    /** Adds a key. Keys may be added in any order, but each only once. */
    public void put(KeyValue kv) {
        int storedBytes = keys.put(kv, rows);
        if (kv.getLease() != 0) {
            leases.attach(kv.getKey(), new Attachment(kv.getLease(), storedBytes), rows);
        }
        writeIfFull();
    }

    /** Records an event of the copied revision, so that a watch can start there. Events must be added in order. */
    public void changed(Event event) {
        keys.changed(event, rows);
        writeIfFull();
    }

    /** The ids of the leases that the keys are attached to. The caller must {@link #grant} each of them. */
    public Set<Long> leases() {
        return leases.ids();
    }

    public void grant(long lease, long ttlSeconds) {
        leases.grant(lease, ttlSeconds, rows);
        writeIfFull();
    }

    /**
     * Writes the files of the complete state. Called last, and once.
     *
     * @param clusterId the id of the cluster that the keys were copied from
     * @param checkpoint a directory that does not exist yet
     * @return the format of the state
     */
    public int finish(long clusterId, Path checkpoint) {
        write();
        int format = StateFormatVersion.of(FeatureLevel.FIRST);
        ApplyBatch batch = new ApplyBatch(database);
        StateMetadataRows.putIdentity(batch, new StateMetadataRows.Identity(format, clusterId));
        StateMetadataRows.putPosition(batch, AppliedPosition.NOTHING, new RevisionBounds(revision, revision));
        batch.write();
        database.flush();
        database.checkpoint(checkpoint);
        return format;
    }

    private void writeIfFull() {
        if (rows.sizeBytes() > BYTES_A_WRITE) {
            write();
        }
    }

    private void write() {
        database.write(rows);
        rows.close();
        rows = database.newMutations();
    }

    @Override
    public void close() {
        rows.close();
        database.close();
        memory.close();
    }
}
