package io.lockstep.node.raft.leadership;

/**
 * Counts a leader's silence from its last message, whereas JRaft's periodic timer notices it after up to 2.3 timeouts. A pause of
 * this member restarts the count, because the leader's messages may be waiting in a socket. This class has no clock.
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
