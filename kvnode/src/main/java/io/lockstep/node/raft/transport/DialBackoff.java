package io.lockstep.node.raft.transport;

/**
 * Decides when to make the next attempt to reach one peer. This class has no clock or I/O, and only the transport's timer
 * thread uses it.
 */
final class DialBackoff {
    private static final long RETRY_NANOS = 200_000_000;
    private static final long FIRST_REFUSED_RETRY_NANOS = 5_000_000_000L;
    private static final long MAX_REFUSED_RETRY_NANOS = 60_000_000_000L;

    /** A refusal at one address delays the attempt at the next one by at most this. */
    private static final long MAX_NEXT_ADDRESS_NANOS = 1_000_000_000;

    /** A member that is short of CPU redials less often. Otherwise a stopped peer would cost it a tenth of its time. */
    private static final long MAX_REDIAL_DELAY_NANOS = 700_000_000;

    private long delayNanos = RETRY_NANOS;
    private long nextAttemptNanos;
    private long redialedNanos;

    DialBackoff(long nowNanos) {
        this.nextAttemptNanos = nowNanos;
        this.redialedNanos = nowNanos - MAX_REDIAL_DELAY_NANOS;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - nextAttemptNanos >= 0;
    }

    /** @param lostNanos the time that this member or the peer has lost for lack of CPU */
    boolean mayRedial(long nowNanos, long lostNanos) {
        return nowNanos - redialedNanos >= Math.min(lostNanos, MAX_REDIAL_DELAY_NANOS);
    }

    void onRedial(long nowNanos) {
        redialedNanos = nowNanos;
        nextAttemptNanos = nowNanos + delayNanos;
    }

    void onAccepted() {
        delayNanos = RETRY_NANOS;
    }

    void onEnded(boolean isRefused, long nowNanos) {
        delayNanos = isRefused
                ? Math.max(FIRST_REFUSED_RETRY_NANOS, Math.min(delayNanos * 2, MAX_REFUSED_RETRY_NANOS))
                : RETRY_NANOS;
        nextAttemptNanos = nowNanos + delayNanos;
    }

    void onNextAddress(long nowNanos) {
        nextAttemptNanos = nowNanos + Math.min(nextAttemptNanos - nowNanos, MAX_NEXT_ADDRESS_NANOS);
    }

    /** Makes the next attempt due, unless the peer has refused this member. */
    void hurry(long nowNanos) {
        if (delayNanos < FIRST_REFUSED_RETRY_NANOS) {
            nextAttemptNanos = nowNanos;
        }
    }

    long delayNanos() {
        return delayNanos;
    }
}
