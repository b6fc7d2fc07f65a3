package io.lockstep.node.raft.transport;

/**
 * Decides when to make the next attempt to reach one peer. The pauses never grow, because the time for which an address
 * has been wrong says nothing about when it will be right. This class has no clock or I/O, and only the transport's timer
 * thread uses it.
 */
final class DialBackoff {
    private static final long RETRY_NANOS = 200_000_000;

    /** An attempt that is refused costs both sides a whole handshake. */
    private static final long REFUSED_RETRY_NANOS = 500_000_000;

    /** A member that is short of CPU redials less often. Otherwise a stopped peer would cost it a tenth of its time. */
    private static final long MAX_REDIAL_DELAY_NANOS = 700_000_000;

    private boolean isRefused;
    private long nextAttemptNanos;
    private long failedNanos;

    DialBackoff(long nowNanos) {
        this.nextAttemptNanos = nowNanos;
        this.failedNanos = nowNanos - MAX_REDIAL_DELAY_NANOS;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - nextAttemptNanos >= 0;
    }

    /** @param lostNanos the time that this member or the peer has lost for lack of CPU */
    boolean mayRedial(long nowNanos, long lostNanos) {
        return nowNanos - failedNanos >= Math.min(lostNanos, MAX_REDIAL_DELAY_NANOS);
    }

    void onDialFailed(long nowNanos) {
        failedNanos = nowNanos;
        onStreamEnded(false, nowNanos);
    }

    void onStreamEnded(boolean wasRefused, long nowNanos) {
        isRefused = wasRefused;
        nextAttemptNanos = nowNanos + (wasRefused ? REFUSED_RETRY_NANOS : RETRY_NANOS);
    }

    /** Makes the next attempt due, unless the peer has refused the last one. */
    void hurry(long nowNanos) {
        if (!isRefused) {
            nextAttemptNanos = nowNanos;
        }
    }
}
