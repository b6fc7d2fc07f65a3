package io.lockstep.node.serve.expiry;

import io.lockstep.node.raft.RaftLeadership;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many leases the leader expires per second, and how many expiry commands are in flight. These limits let
 * clients' writes continue when many leases expire at once.
 *
 * <p>This class is not thread-safe. It reads no clock, because the caller passes in the current time.
 */
final class ExpiryRateLimiter {
    /** Leases expire at the same maximum rate as in etcd. */
    private static final int MAX_PER_SECOND = 1_000;

    private static final int MAX_IN_FLIGHT = 100;

    /** A new leader expires no lease for this long, so that clients can renew after the time without a leader. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The minimum time between two such grace periods. Without it, no lease would ever expire if the leader changed
     * every second.
     */
    private static final long BETWEEN_GRACES_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private long term;
    private boolean hadGrace;
    private long graceUntilNanos;
    private double allowance;
    private long allowedAtNanos;
    private boolean confirming;
    private int inFlight;

    /**
     * Returns how many leases may be expired now. The result is 0 if this member is not the leader, and while it is
     * confirming its leadership.
     */
    int allowed(RaftLeadership known, long nowNanos) {
        if (known.leaderId() == 0) {
            term = 0;
            return 0;
        }
        if (known.term() != term) {
            term = known.term();
            beginGrace(nowNanos);
            allowance = 0;
            allowedAtNanos = nowNanos;
        }
        if (!known.self()) {
            return 0;
        }
        double earned = (nowNanos - allowedAtNanos) * (double) MAX_PER_SECOND / TimeUnit.SECONDS.toNanos(1);
        allowance = Math.min(MAX_IN_FLIGHT, allowance + earned);
        allowedAtNanos = nowNanos;
        return nowNanos - graceUntilNanos < 0 || confirming ? 0 : Math.min((int) allowance, MAX_IN_FLIGHT - inFlight);
    }

    private void beginGrace(long nowNanos) {
        if (!hadGrace || nowNanos - graceUntilNanos >= BETWEEN_GRACES_NANOS) {
            hadGrace = true;
            graceUntilNanos = nowNanos + GRACE_NANOS;
        }
    }

    /** Records that the leader is confirming its leadership in order to expire {@code overdue} leases. */
    void confirming(int overdue) {
        allowance -= overdue;
        confirming = true;
    }

    /** Records that the leadership check is over, and that {@code ending} expiry commands are now in flight. */
    void confirmed(int ending) {
        confirming = false;
        inFlight += ending;
    }

    /** Records that an expiry command is no longer in flight. */
    void answered() {
        inFlight--;
    }
}
