package io.lockstep.client.internal.once;

import io.lockstep.client.internal.call.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Leases for the {@linkplain Mark marks} of a client. Each is used for a minute and then left to end by itself, so marks need
 * no cleaning up: neither those of clients that have died, nor those of counters and queues that are no longer used.
 */
public final class Marks {
    /** How long a client can be without the cluster and still learn whether its transaction has happened. */
    static final Duration TTL = Duration.ofMinutes(5);

    private static final long USE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final MarkPlaces places = new MarkPlaces();
    private @Nullable CompletableFuture<MarkLease> current;

    /** The lease for marks that are needed now. Fails definitely. */
    CompletableFuture<MarkLease> lease(Caller caller) {
        CompletableFuture<MarkLease> next = new CompletableFuture<>();
        synchronized (this) {
            if (current != null && isUsable(current)) {
                return current;
            }
            current = next;
        }
        long askedNanos = System.nanoTime();
        TimerLease.grant(caller, TTL).whenComplete((id, failure) -> {
            if (id == null) {
                next.completeExceptionally(failure);
            } else {
                next.complete(new MarkLease(id, askedNanos));
            }
        });
        return next;
    }

    private static boolean isUsable(CompletableFuture<MarkLease> lease) {
        return !lease.isDone()
                || (!lease.isCompletedExceptionally() && lease.join().ageNanos() < USE_NANOS);
    }

    /** The cluster does not know the lease: it has another state now, as after a restore or a promotion. */
    synchronized void drop(MarkLease lost) {
        if (current != null && !current.isCompletedExceptionally() && current.getNow(null) == lost) {
            current = null;
        }
    }

    /** Where the marks of updates and of the user's transactions are stored. */
    MarkPlaces places() {
        return places;
    }
}
