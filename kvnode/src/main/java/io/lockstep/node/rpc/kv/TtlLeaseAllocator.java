package io.lockstep.node.rpc.kv;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.batch.TtlLeaseIds;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Chooses the leases of puts with a TTL. The puts of one second share a lease if they have the same user and TTL, so
 * that a million keys do not need a million expiries. No client may revoke or renew such a lease, because it would
 * affect the keys of others. The class has a lock because all event loops call it.
 */
final class TtlLeaseAllocator {
    private static final long SHARING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Each put restarts the lease, so a short one is shared for only this part of its TTL. */
    private static final int SHARING_PARTS = 20;

    /** This limit and the next are far below those of a lease, so that each expiry is a short command. */
    private static final int MAX_KEYS = 1_000;

    private static final long MAX_BYTES = 4 << 20;

    /** The most leases that are shared at a time. */
    private static final int MAX_OPEN = 10_000;

    private record Kind(String user, long ttlSeconds) {}

    private record Open(long id, long untilNanos, int keys, long bytes) {
        boolean accepts(int moreBytes, long nowNanos) {
            return nowNanos - untilNanos < 0 && keys < MAX_KEYS && bytes + moreBytes <= MAX_BYTES;
        }
    }

    private final LongSupplier ids;
    private final Map<Kind, Open> open = new HashMap<>();
    private long sinceNanos;

    TtlLeaseAllocator(LongSupplier ids) {
        this.ids = ids;
    }

    /** @throws KvException.Rejected if keys with a TTL share this lease */
    static void requireUnshared(long lease) {
        if (TtlLeaseIds.contains(lease)) {
            throw new KvException.Rejected(KvError.LEASE_SHARED);
        }
    }

    synchronized long idFor(String user, long ttlSeconds, int bytes, long nowNanos) {
        if (open.isEmpty() || nowNanos - sinceNanos >= SHARING_NANOS || open.size() >= MAX_OPEN) {
            open.clear();
            sinceNanos = nowNanos;
        }
        long sharingNanos = Math.min(SHARING_NANOS, TimeUnit.SECONDS.toNanos(ttlSeconds) / SHARING_PARTS);
        return open.compute(
                        new Kind(user, ttlSeconds),
                        (kind, lease) -> lease != null && lease.accepts(bytes, nowNanos)
                                ? new Open(lease.id(), lease.untilNanos(), lease.keys() + 1, lease.bytes() + bytes)
                                : new Open(ids.getAsLong(), nowNanos + sharingNanos, 1, bytes))
                .id();
    }
}
