package io.lockstep.client.internal.once;

import io.lockstep.client.internal.call.RpcCaller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Provides the leases for a client's {@linkplain IdempotencyKey idempotency keys}. Each lease is used for a minute and then left
 * to expire. So the keys need no cleanup, even if their client has died or their counter or queue is no longer used.
 */
public final class IdempotencyLeaseProvider {
    /** The TTL of idempotency keys: how long a client can be cut off and still learn its transaction's outcome. */
    static final Duration TTL = Duration.ofMinutes(5);

    private static final long USE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final IdempotencyKeyPrefixes prefixes = new IdempotencyKeyPrefixes();
    private @Nullable CompletableFuture<IdempotencyKeyLease> current;

    /** Returns the current lease for idempotency keys, and grants a new lease if needed. Any failure is definite. */
    CompletableFuture<IdempotencyKeyLease> lease(RpcCaller caller) {
        CompletableFuture<IdempotencyKeyLease> next = new CompletableFuture<>();
        synchronized (this) {
            if (current != null && isUsable(current)) {
                return current;
            }
            current = next;
        }
        long askedNanos = System.nanoTime();
        ExpiryTimerLease.grant(caller, TTL).whenComplete((id, failure) -> {
            if (id == null) {
                next.completeExceptionally(failure);
            } else {
                next.complete(new IdempotencyKeyLease(id, askedNanos));
            }
        });
        return next;
    }

    private static boolean isUsable(CompletableFuture<IdempotencyKeyLease> lease) {
        return !lease.isDone()
                || (!lease.isCompletedExceptionally() && lease.join().ageNanos() < USE_NANOS);
    }

    /** Forgets a lease that the cluster does not know, as after a restore or a promotion. */
    synchronized void drop(IdempotencyKeyLease lost) {
        if (current != null && !current.isCompletedExceptionally() && current.getNow(null) == lost) {
            current = null;
        }
    }

    IdempotencyKeyPrefixes prefixes() {
        return prefixes;
    }
}
