package io.lockstep.jepsen.nemesis;

import io.grpc.Channel;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.client.KeepAliveCall;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Holds one lease for a {@link ProgressMeter}. The lease has no keys, so it changes no revision, and works with any
 * workload. One thread at a time uses it.
 */
final class LeaseClock {
    private static final long RENEW_TIMEOUT_MILLIS = 3_000;

    private final int node;
    private final long id;
    private long attemptedNanos = System.nanoTime();
    private long longestGapNanos;
    private long answeredNanos = attemptedNanos;
    private Interval longestPause = new Interval(answeredNanos, answeredNanos);
    private boolean lost;

    /** @throws io.grpc.StatusRuntimeException if the member grants no lease */
    LeaseClock(int node, Channel member) {
        this.node = node;
        this.id = LeaseGrpc.newBlockingStub(member)
                .withDeadlineAfter(RENEW_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder()
                        .setTTL(FaultProgress.TTL.toSeconds())
                        .build())
                .getID();
    }

    /** Tries once to renew the lease. Returns whether it is now known if the lease lives. */
    boolean renew(Channel member) {
        if (lost) {
            return true;
        }
        long previousNanos = attemptedNanos;
        attemptedNanos = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, attemptedNanos - previousNanos);
        Optional<Long> ttl = KeepAliveCall.send(member, id, RENEW_TIMEOUT_MILLIS);
        // This JVM may also stall between reading the clock and sending.
        longestGapNanos = Math.max(longestGapNanos, System.nanoTime() - attemptedNanos);
        lost = ttl.isPresent() && ttl.get() <= 0;
        Interval pause = new Interval(answeredNanos, System.nanoTime());
        longestPause = pause.nanos() > longestPause.nanos() ? pause : longestPause;
        if (ttl.isPresent()) {
            answeredNanos = pause.toNanos();
        }
        return ttl.isPresent();
    }

    FaultProgress.Lease outcome() {
        return new FaultProgress.Lease(node, lost, Duration.ofNanos(longestGapNanos), longestPause);
    }
}
