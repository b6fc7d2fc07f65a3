package io.lockstep.client.internal.once;

import io.grpc.Status;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.LeaseCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A lease that is never renewed, so that the cluster deletes its keys after a given time. */
public final class ExpiryTimerLease {
    private static final int GRANTS = 3;

    private record Ttl(long seconds, boolean isExact) {}

    private ExpiryTimerLease() {}

    /**
     * Grants the lease, with the time rounded up to whole seconds. The future completes on the event loop with the
     * lease's id. Any failure is definite.
     */
    public static CompletableFuture<Long> grant(RpcCaller caller, Duration time) {
        return grant(caller, new Ttl(time.plusSeconds(1).minusNanos(1).toSeconds(), false));
    }

    /** Like {@link #grant}, but fails if the cluster raises the TTL, because that would lower a rate limit. */
    static CompletableFuture<Long> grantForAdd(RpcCaller caller, long seconds) {
        return grant(caller, new Ttl(seconds, true));
    }

    private static CompletableFuture<Long> grant(RpcCaller caller, Ttl ttl) {
        CompletableFuture<Long> id = new CompletableFuture<>();
        grant(caller, ttl, id, GRANTS);
        return id;
    }

    private static void grant(RpcCaller caller, Ttl ttl, CompletableFuture<Long> id, int left) {
        new LeaseCalls(caller).grant(ttl.seconds(), 0).whenComplete((granted, failure) -> {
            if (granted != null && ttl.isExact() && granted.getTTL() > ttl.seconds()) {
                id.completeExceptionally(caller.refusal(
                        Status.Code.INVALID_ARGUMENT,
                        "the ttl of an add is below the cluster's minimum: it is " + ttl.seconds() + " s; use at least "
                                + granted.getTTL() + " s"));
            } else if (granted != null) {
                id.complete(granted.getID());
            } else if (!(failure instanceof UnknownOutcome unknown)) {
                id.completeExceptionally(failure);
            } else if (left <= 1
                    || caller.balancer().schedule(EndpointBalancer.PAUSE_NANOS, () -> grant(caller, ttl, id, left - 1))
                            == null) {
                // The failure is definite: a lease whose id never arrived has no keys, and expires by itself.
                id.completeExceptionally(caller.refusal(
                        unknown.code(), "no lease was granted, so nothing was written: " + unknown.getMessage()));
            }
        });
    }
}
