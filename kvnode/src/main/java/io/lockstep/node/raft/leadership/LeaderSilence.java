package io.lockstep.node.raft.leadership;

/**
 * Measures how long the leader has been silent since its last message. JRaft's own timer only checks periodically, so
 * it can take up to 2.3 election timeouts to notice a silent leader.
 *
 * <p>If this member itself was paused, the measurement restarts, because messages from the leader may be waiting unread
 * in a socket. This class has no clock; the caller passes in the time.
 */
final class LeaderSilence {
    private final long timeoutNanos;
    private long listeningSinceNanos;
    private long dueNanos;

    LeaderSilence(long electionTimeoutNanos, long nowNanos) {
        this.timeoutNanos = electionTimeoutNanos;
        this.listeningSinceNanos = nowNanos;
        this.dueNanos = nowNanos;
    }

    /**
     * Returns whether the silence has lasted for the timeout.
     *
     * @param allowedNanos the timeout, with its extensions
     */
    boolean check(long silentNanos, long allowedNanos, long nowNanos) {
        if (nowNanos - dueNanos > timeoutNanos / 4) {
            listeningSinceNanos = nowNanos;
        }
        long leftNanos = allowedNanos - Math.min(silentNanos, nowNanos - listeningSinceNanos);
        dueNanos = nowNanos + (leftNanos > 0 ? Math.min(leftNanos, timeoutNanos / 2) : timeoutNanos / 2);
        return leftNanos <= 0;
    }

    /** When to check again. */
    long dueNanos() {
        return dueNanos;
    }
}
