package io.lockstep.node.state.lease;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.state.lease.LeaseTable.Attachment;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.MutationBatch;
import io.lockstep.proto.log.LeaseRecord;
import java.util.Set;
import java.util.TreeMap;

/** Stores the leases of keys that are copied from another store. One thread uses an instance. */
public final class LeaseCopyWriter {
    private final TreeMap<Long, LeaseRecord.Builder> leases = new TreeMap<>();
    private long grants;

    /** Attaches a copied key to its lease. */
    public void attach(ByteString key, Attachment attachment, MutationBatch rows) {
        LeaseRecord.Builder record = leases.computeIfAbsent(attachment.lease(), id -> LeaseRecord.newBuilder());
        record.setKeys(record.getKeys() + 1)
                .setRevokeBytes(record.getRevokeBytes() + LeaseTable.cost(key.size(), attachment));
        rows.put(ColumnFamily.LEASE_KEY, LeaseRows.key(attachment.lease(), key.toByteArray()), LeaseRows.NOTHING);
    }

    /** Returns the ids of the leases that have keys attached. */
    public Set<Long> ids() {
        return Set.copyOf(leases.keySet());
    }

    /** Stores a lease, which may exceed the {@link LeaseLimits}. Call it after all its keys are attached. */
    public void grant(long id, long ttlSeconds, MutationBatch rows) {
        LeaseRecord.Builder record = leases.computeIfAbsent(id, none -> LeaseRecord.newBuilder());
        grants++;
        record.setTtl(Math.max(1, Math.min(ttlSeconds, LeaseTable.MAX_TTL_SECONDS)))
                .setGrant(grants);
        rows.put(ColumnFamily.LEASE, LeaseRows.lease(id), record.build().toByteArray());
        rows.put(ColumnFamily.META, LeaseRows.GRANTS_ROW, Longs.toByteArray(grants));
    }
}
