package io.lockstep.node.state.lease;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.log.LeaseRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the lease table within the batch of the current command. Apply thread only.
 *
 * <p>Each lease records its number of keys, and an upper bound for the bytes that deleting them would change. A key
 * that would exceed the limits is rejected when it is attached, so a revoke always fits into one command. Both numbers
 * depend only on the stored rows, and are equal on all members. A lease that came from etcd may exceed the limits.
 */
public final class LeaseTable {
    /** The longest TTL, as in etcd. */
    public static final long MAX_TTL_SECONDS = 9_000_000_000L;

    /** An upper bound for the bytes that deleting a key changes, in addition to the copies of its key and value. */
    private static final int REVOKE_OVERHEAD_BYTES = 512;

    /** An upper bound for how many copies of a key a deletion writes. An escaped copy counts as two. */
    private static final int KEY_COPIES = 8;

    private final ApplyBatch batch;
    private final LeaseLimits limits;
    private final LeaseReader reader;

    public LeaseTable(ApplyBatch batch, LeaseLimits limits) {
        this.batch = batch;
        this.limits = limits;
        this.reader = new LeaseReader(batch);
    }

    public boolean has(long id) {
        return batch.get(ColumnFamily.LEASE, LeaseRows.lease(id)) != null;
    }

    /** Returns the number of keys that are attached to the lease. */
    public int keyCount(long id) {
        LeaseRecord record = LeaseRows.record(batch, id);
        return record == null ? 0 : record.getKeys();
    }

    /** Returns whether the lease exists and has no keys. */
    public boolean isWithoutKeys(long id) {
        LeaseRecord record = LeaseRows.record(batch, id);
        return record != null && record.getKeys() == 0;
    }

    /** Returns whether the lease has more keys or bytes than a command may hold in memory. */
    public boolean exceedsLimits(long id) {
        LeaseRecord record = LeaseRows.record(batch, id);
        return record != null && limits.areExceededBy(record.getKeys(), record.getRevokeBytes());
    }

    /** Returns a reader that sees the changes of the current command. */
    public LeaseReader reader() {
        return reader;
    }

    /** @throws KvException.Rejected LEASE_TTL_TOO_LARGE, LEASE_NOT_FOUND for the id 0, LEASE_EXISTS */
    public Lease grant(long id, long ttlSeconds) {
        if (ttlSeconds > MAX_TTL_SECONDS) {
            throw new KvException.Rejected(KvError.LEASE_TTL_TOO_LARGE);
        }
        if (id == 0) {
            throw new KvException.Rejected(KvError.LEASE_NOT_FOUND);
        }
        if (has(id)) {
            throw new KvException.Rejected(KvError.LEASE_EXISTS);
        }
        // The proposing member has already raised the TTL to its own minimum. This only guards against invalid values.
        long ttl = Math.max(1, ttlSeconds);
        long grant = LeaseRows.grants(batch) + 1;
        batch.put(ColumnFamily.META, LeaseRows.GRANTS_ROW, Longs.toByteArray(grant));
        return write(id, LeaseRecord.newBuilder().setTtl(ttl).setGrant(grant));
    }

    /** Grants the lease, or changes its TTL if it already exists. */
    public void grantOrChange(long id, long ttlSeconds) {
        LeaseRecord record = LeaseRows.record(batch, id);
        if (record == null) {
            grant(id, ttlSeconds);
        } else if (record.getTtl() != ttlSeconds && ttlSeconds > 0) {
            write(id, record.toBuilder().setTtl(ttlSeconds));
        }
    }

    /** Counts a renewal. Returns the renewed lease, or null if it does not exist. */
    public @Nullable Lease renew(long id) {
        LeaseRecord record = LeaseRows.record(batch, id);
        if (record == null) {
            return null;
        }
        return write(id, record.toBuilder().setRenewals(record.getRenewals() + 1));
    }

    /** Removes the lease from the table. Its keys must have been deleted. */
    public void remove(long id) {
        batch.delete(ColumnFamily.LEASE, LeaseRows.lease(id));
    }

    /**
     * Updates the leases of a key that was put.
     *
     * @param before the key's previous lease and size, or {@link Attachment#NONE} if the key was absent
     * @param now the key's new lease and size
     * @throws KvException.Rejected LEASE_FULL
     */
    public void moved(ByteString key, Attachment before, Attachment now) {
        if (before.lease() == now.lease()) {
            if (now.lease() != 0 && now.storedBytes() != before.storedBytes()) {
                weigh(now.lease(), 0, now.storedBytes() - before.storedBytes());
            }
            return;
        }
        detach(key, before);
        if (now.lease() != 0) {
            weigh(now.lease(), 1, cost(key.size(), now));
            batch.put(ColumnFamily.LEASE_KEY, LeaseRows.key(now.lease(), key.toByteArray()), LeaseRows.NOTHING);
        }
    }

    /** Detaches a key from its lease, because the key was deleted or put without that lease. */
    public void detach(ByteString key, Attachment before) {
        if (before.lease() != 0) {
            weigh(before.lease(), -1, -cost(key.size(), before));
            batch.delete(ColumnFamily.LEASE_KEY, LeaseRows.key(before.lease(), key.toByteArray()));
        }
    }

    /** Detaches all keys of a lease that is about to be revoked. */
    public void detachAll(long id, List<ByteString> keys) {
        for (ByteString key : keys) {
            batch.delete(ColumnFamily.LEASE_KEY, LeaseRows.key(id, key.toByteArray()));
        }
    }

    /**
     * Like {@link #detachAll}, but passes the keys on one at a time, in key order, and returns their number. The batch
     * must be written next.
     */
    public long detachMany(long id, Consumer<byte[]> keys) {
        long detached = 0;
        byte[] first = LeaseRows.lease(id);
        byte[] last = first;
        try (Cursor rows = batch.cursor(ColumnFamily.LEASE_KEY, first, LeaseRows.afterKeysOf(id))) {
            for (; rows.valid(); rows.next()) {
                last = rows.key();
                batch.deleteIfChanged(ColumnFamily.LEASE_KEY, last);
                keys.accept(LeaseRows.userKeyOf(last));
                detached++;
            }
        }
        batch.deleteRange(ColumnFamily.LEASE_KEY, first, RowReader.successor(last));
        return detached;
    }

    /**
     * Detaches the keys of a deleted range that has too many keys to hold in memory. The affected rows of each lease
     * are contiguous, so a range tombstone deletes them. Those stay in memory, so their number and size are bounded, and
     * other rows are deleted one by one.
     */
    public final class RangeDetachment {
        private static final int MAX_RANGES = 10_000;
        private static final int MAX_BOUNDS_BYTES = 512;

        private final int maxLeases;
        private final Map<Long, Share> shares = new TreeMap<>();

        private RangeDetachment(int maxLeases) {
            this.maxLeases = maxLeases;
        }

        /**
         * Adds a deleted key.
         *
         * @throws KvException.Rejected DELETES_TOO_MUCH if the keys belong to too many leases
         */
        public void add(byte[] key, Attachment before) {
            Share share = shares.get(before.lease());
            if (share == null) {
                if (shares.size() >= maxLeases) {
                    throw new KvException.Rejected(KvError.DELETES_TOO_MUCH);
                }
                share = new Share();
                shares.put(before.lease(), share);
            }
            share.keys++;
            share.bytes += cost(key.length, before);
        }

        /** Updates the leases, after all keys of {@code [from, to)} have been added. A null end means no bound. */
        public void finish(byte[] from, byte @Nullable [] to) {
            List<Runnable> rangeDeletions = new ArrayList<>();
            shares.forEach((lease, share) -> {
                weigh(lease, -share.keys, -share.bytes);
                byte[] first = LeaseRows.key(lease, from);
                byte[] end = to == null ? LeaseRows.afterKeysOf(lease) : LeaseRows.key(lease, to);
                if (share.keys > 1
                        && rangeDeletions.size() < MAX_RANGES
                        && end != null
                        && first.length + end.length <= MAX_BOUNDS_BYTES) {
                    rangeDeletions.add(() -> batch.deleteRange(ColumnFamily.LEASE_KEY, first, end));
                } else {
                    batch.deleteEach(ColumnFamily.LEASE_KEY, first, end);
                }
            });
            rangeDeletions.forEach(Runnable::run); // last, because they keep the family's rows from being spilled
        }
    }

    /** The keys of one lease within the deleted range. */
    private static final class Share {
        private int keys;
        private long bytes;
    }

    /** Starts to detach the keys of a large deletion, which must be the only command in its batch. */
    public RangeDetachment newRangeDetachment(int maxLeases) {
        return new RangeDetachment(maxLeases);
    }

    static long cost(int keyBytes, Attachment attachment) {
        return attachment.storedBytes() + (long) KEY_COPIES * keyBytes + REVOKE_OVERHEAD_BYTES;
    }

    private void weigh(long id, int keys, long bytes) {
        LeaseRecord record = LeaseRows.record(batch, id);
        if (record == null) {
            throw new IllegalStateException("a key is attached to lease " + id + ", which does not exist");
        }
        int allKeys = record.getKeys() + keys;
        long allBytes = record.getRevokeBytes() + bytes;
        if ((keys > 0 || bytes > 0) && limits.areExceededBy(allKeys, allBytes)) {
            throw new KvException.Rejected(KvError.LEASE_FULL);
        }
        write(id, record.toBuilder().setKeys(allKeys).setRevokeBytes(allBytes));
    }

    private Lease write(long id, LeaseRecord.Builder changed) {
        LeaseRecord record = changed.build();
        batch.put(ColumnFamily.LEASE, LeaseRows.lease(id), record.toByteArray());
        return LeaseRows.lease(id, record);
    }

    /**
     * What a key contributes to the limits of its lease.
     *
     * @param lease the lease id, or 0 if the key has no lease
     * @param storedBytes the stored size of the key-value pair
     */
    public record Attachment(long lease, int storedBytes) {
        public static final Attachment NONE = new Attachment(0, 0);
    }
}
