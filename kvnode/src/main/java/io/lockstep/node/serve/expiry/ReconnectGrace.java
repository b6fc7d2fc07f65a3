package io.lockstep.node.serve.expiry;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the expiry of leases while a crowd of holders reconnects.
 *
 * <p><b>Problem.</b> When a member is lost, its clients move to the others, and wait their turn for a handshake and a
 * log-in. With thousands of them, the last would lose their leases in our own queues.
 *
 * <p><b>Rule.</b> Holders renew after a third or half of the TTL, so a renewal in the last third is late. For two minutes
 * after a voter was lost or came back, no lease expires while late renewals keep arriving in numbers. Every member sees
 * them in the log, wherever the clients wait.
 *
 * <p><b>Why leases still end.</b> Dead holders renew nothing, so they cause no grace. No client can begin the two minutes,
 * and no lease outlives its TTL by more than that.
 *
 * <p>Not thread-safe; the caller passes in the time.
 */
final class ReconnectGrace {
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** A crowd is this many late renewals in {@link #CROWD_NANOS}. One thread checks four times as many passwords. */
    private static final int CROWD = 20;

    private static final long CROWD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Deque<Long> lateNanos = new ArrayDeque<>();
    private int reachableVoters = -1;
    private long changedNanos;

    void onReachableVoters(int count, long nowNanos) {
        if (count != reachableVoters) {
            reachableVoters = count;
            changedNanos = nowNanos;
        }
    }

    void onRenewal(long ttlSeconds, long remainingNanos, long nowNanos) {
        if (remainingNanos < TimeUnit.SECONDS.toNanos(ttlSeconds) / 3) {
            lateNanos.add(nowNanos);
            if (lateNanos.size() > CROWD) {
                lateNanos.remove();
            }
        }
    }

    /** How long a lease may outlive its TTL now. */
    long nanos(long nowNanos) {
        boolean crowd = lateNanos.size() == CROWD && nowNanos - lateNanos.element() < CROWD_NANOS;
        return crowd && reachableVoters >= 0 && nowNanos - changedNanos < MAX_NANOS ? MAX_NANOS : 0;
    }
}
