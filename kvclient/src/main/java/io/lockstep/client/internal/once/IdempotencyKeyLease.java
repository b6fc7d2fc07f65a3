package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** A lease that is never renewed, and the pool of unused idempotency keys that are attached to it. Thread safe. */
final class IdempotencyKeyLease {
    private final long id;
    private final long grantedNanos;
    private final Map<ByteString, Deque<IdempotencyKey>> free = new HashMap<>();

    /**
     * @param askedNanos when the grant was sent; the lease lives for at least its TTL from then on
     */
    IdempotencyKeyLease(long id, long askedNanos) {
        this.id = id;
        this.grantedNanos = askedNanos;
    }

    long id() {
        return id;
    }

    long ageNanos() {
        return System.nanoTime() - grantedNanos;
    }

    /** Returns an unused idempotency key with this prefix. */
    synchronized IdempotencyKey borrow(ByteString start) {
        Deque<IdempotencyKey> known = free.get(start);
        IdempotencyKey idempotencyKey = known == null ? null : known.poll();
        return idempotencyKey != null
                ? idempotencyKey
                : new IdempotencyKey(
                        start.concat(ByteString.copyFromUtf8(UUID.randomUUID().toString())), this);
    }

    /** Returns an idempotency key to the pool. Call it only when no transaction with this key can still take effect. */
    synchronized void release(ByteString start, IdempotencyKey idempotencyKey) {
        free.computeIfAbsent(start, none -> new ArrayDeque<>()).push(idempotencyKey);
    }
}
