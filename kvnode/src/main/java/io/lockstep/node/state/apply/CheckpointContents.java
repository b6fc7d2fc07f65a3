package io.lockstep.node.state.apply;

import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.UserImporter;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.mvcc.VersionsByRevision;
import io.lockstep.node.state.share.ShareTable;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.SiteRecord;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the contents of a RocksDB checkpoint in order to export them, and uses little memory to do so. Unlike a view of
 * a running node's state, an instance may stay open for any length of time. Only one thread may use it at a time.
 */
public final class CheckpointContents implements AutoCloseable {
    private static final long CACHE_BYTES = 32L << 20;
    private static final long MEMTABLE_BYTES = 16L << 20;

    private final StorageMemory memory = new StorageMemory(CACHE_BYTES, MEMTABLE_BYTES);
    private final Database state;
    private final Database index;

    /** @param scratch an absent directory for an index of the versions; the caller deletes it */
    public CheckpointContents(Path checkpoint, Path scratch) {
        Database opened = null;
        try {
            opened = Database.openReadOnly(checkpoint, memory);
            index = Database.open(scratch, memory);
        } catch (RuntimeException e) {
            if (opened != null) {
                opened.close();
            }
            memory.close();
            throw e;
        }
        state = opened;
    }

    public RevisionBounds revisions() {
        return StateMetadataRows.position(state).revisions();
    }

    /** Called once. */
    public VersionsByRevision versions() {
        return new VersionsByRevision(state, index);
    }

    public Iterable<Lease> leases() {
        return new LeaseReader(state).all();
    }

    public Permissions permissions() {
        return UserImporter.read(state);
    }

    public SiteRecord site() {
        return StateMetadataRows.site(state);
    }

    public List<Share> shares() {
        return ShareTable.recordsIn(state);
    }

    @Override
    public void close() {
        index.forgetUnflushed();
        index.close();
        state.close();
        memory.close();
    }
}
