package io.lockstep.node.rpc.kv;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Chooses the leases of puts with a TTL. The puts of one second share a lease if they have the same user and TTL, so
 * that a million keys do not need a million expiries. It has a lock because all event loops call it.
 */
final class TtlLeaseAllocator {
    private static final long SHARING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** This limit and the next are far below those of a lease, so that each expiry is a short command. */
    private static final int MAX_KEYS = 1_000;

    private static final long MAX_BYTES = 4 << 20;

    /** The most leases that are shared at a time. */
    private static final int MAX_OPEN = 10_000;

    private record Kind(String user, long ttlSeconds) {}

    private record Open(long id, int keys, long bytes) {}

    private final LongSupplier ids;
    private final Map<Kind, Open> open = new HashMap<>();
    private long sinceNanos;

    TtlLeaseAllocator(LongSupplier ids) {
        this.ids = ids;
    }

    synchronized long idFor(String user, long ttlSeconds, int bytes, long nowNanos) {
        if (open.isEmpty() || nowNanos - sinceNanos >= SHARING_NANOS || open.size() >= MAX_OPEN) {
            open.clear();
            sinceNanos = nowNanos;
        }
        return open.compute(
                        new Kind(user, ttlSeconds),
                        (kind, lease) -> lease == null || lease.keys() >= MAX_KEYS || lease.bytes() + bytes > MAX_BYTES
                                ? new Open(ids.getAsLong(), 1, bytes)
                                : new Open(lease.id(), lease.keys() + 1, lease.bytes() + bytes))
                .id();
    }
}
