package io.lockstep.client.internal.once;

import io.lockstep.client.ClientException;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.lock.LeaseCalls;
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
    private static final int GRANTS = 3;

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
        grant(caller, next, GRANTS);
        return next;
    }

    private static boolean isUsable(CompletableFuture<MarkLease> lease) {
        return !lease.isDone()
                || (!lease.isCompletedExceptionally() && lease.join().ageNanos() < USE_NANOS);
    }

    /** The cluster does not know the lease: it has another state now, as after a restore or a promotion. */
    synchronized void drop(MarkLease lost) {
        if (current != null && current.getNow(null) == lost) {
            current = null;
        }
    }

    private static void grant(Caller caller, CompletableFuture<MarkLease> lease, int left) {
        long askedNanos = System.nanoTime();
        new LeaseCalls(caller).grant(TTL.toSeconds(), 0).whenComplete((granted, failure) -> {
            if (granted != null) {
                lease.complete(new MarkLease(granted.getID(), askedNanos));
            } else if (!(failure instanceof UnknownOutcome unknown)) {
                lease.completeExceptionally(failure);
            } else if (left <= 1
                    || caller.channels().later(Channels.PAUSE_NANOS, () -> grant(caller, lease, left - 1)) == null) {
                // A lease that nobody knows ends by itself, so nothing has happened.
                lease.completeExceptionally(caller.refusal(unknown.code(), message(unknown)));
            }
        });
    }

    private static String message(ClientException failure) {
        return "no lease was granted, so nothing was written: " + failure.getMessage();
    }
}
