package io.lockstep.client.internal.once;

import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.lock.LeaseCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A lease that is never renewed, so that the cluster deletes its keys after a given time. */
public final class TimerLease {
    private static final int GRANTS = 3;

    private TimerLease() {}

    /**
     * Grants the lease, with the time rounded up to whole seconds. The future completes on the event loop with the
     * lease's id. Any failure is definite.
     */
    public static CompletableFuture<Long> grant(Caller caller, Duration time) {
        CompletableFuture<Long> id = new CompletableFuture<>();
        grant(caller, time.plusSeconds(1).minusNanos(1).toSeconds(), id, GRANTS);
        return id;
    }

    private static void grant(Caller caller, long seconds, CompletableFuture<Long> id, int left) {
        new LeaseCalls(caller).grant(seconds, 0).whenComplete((granted, failure) -> {
            if (granted != null) {
                id.complete(granted.getID());
            } else if (!(failure instanceof UnknownOutcome unknown)) {
                id.completeExceptionally(failure);
            } else if (left <= 1
                    || caller.channels().later(Channels.PAUSE_NANOS, () -> grant(caller, seconds, id, left - 1))
                            == null) {
                // The failure is definite: a lease whose id never arrived has no keys, and expires by itself.
                id.completeExceptionally(caller.refusal(
                        unknown.code(), "no lease was granted, so nothing was written: " + unknown.getMessage()));
            }
        });
    }
}
