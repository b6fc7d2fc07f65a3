package io.lockstep.node.state.lease;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.state.lease.LeaseTable.Load;
import io.lockstep.node.state.storage.Family;
import io.lockstep.node.state.storage.Mutations;
import io.lockstep.proto.log.LeaseRecord;
import java.util.Set;
import java.util.TreeMap;

/** Stores the leases of keys that are copied from another store. One thread uses an instance. */
public final class CopiedLeases {
    private final TreeMap<Long, LeaseRecord.Builder> leases = new TreeMap<>();
    private long grants;

    /** Attaches a copied key to its lease. */
    public void attach(ByteString key, Load load, Mutations rows) {
        LeaseRecord.Builder record = leases.computeIfAbsent(load.lease(), id -> LeaseRecord.newBuilder());
        record.setKeys(record.getKeys() + 1)
                .setRevokeBytes(record.getRevokeBytes() + LeaseTable.cost(key.size(), load));
        rows.put(Family.LEASE_KEY, LeaseRows.key(load.lease(), key.toByteArray()), LeaseRows.NOTHING);
    }

    /** Returns the ids of the leases that have keys attached. */
    public Set<Long> ids() {
        return Set.copyOf(leases.keySet());
    }

    /** Stores a lease, which may exceed the {@link LeaseLimits}. Call it after all its keys are attached. */
    public void grant(long id, long ttlSeconds, Mutations rows) {
        LeaseRecord.Builder record = leases.computeIfAbsent(id, none -> LeaseRecord.newBuilder());
        grants++;
        record.setTtl(Math.max(1, Math.min(ttlSeconds, LeaseTable.MAX_TTL_SECONDS)))
                .setGrant(grants);
        rows.put(Family.LEASE, LeaseRows.lease(id), record.build().toByteArray());
        rows.put(Family.META, LeaseRows.GRANTS_ROW, Longs.toByteArray(grants));
    }
}
