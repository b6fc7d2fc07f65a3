package io.lockstep.node.error;

import java.time.Duration;

/**
 * Decides how long a write or linearizable read waits for a leader before it fails with {@link KvError#NO_LEADER}.
 *
 * <p>A call waits for half the time from its arrival to its deadline, so that its client can still try another member.
 * It waits at most 5 s plus two election timeouts, as in etcd. An election takes about one and a half election
 * timeouts. Unless its deadline comes first, the call therefore waits at least that long after its arrival, and at
 * least that long after the loss of the leader.
 *
 * <p>The class reads no clock and is not thread-safe.
 */
public final class NoLeaderTimeout {
    private final long minNanos;
    private final long maxNanos;
    private boolean known;
    private long lostAtNanos;

    /** Creates an instance that knows no leader yet. */
    public NoLeaderTimeout(Duration electionTimeout, long nowNanos) {
        this.minNanos = electionTimeout.multipliedBy(3).dividedBy(2).toNanos();
        this.maxNanos = electionTimeout.multipliedBy(2).plusSeconds(5).toNanos();
        this.lostAtNanos = nowNanos;
    }

    /** Records whether a leader is known now. */
    public void observe(boolean leaderKnown, long nowNanos) {
        if (known && !leaderKnown) {
            lostAtNanos = nowNanos;
        }
        known = leaderKnown;
    }

    /**
     * Returns whether a call with this arrival time and deadline must fail now. Always false while a leader is known.
     */
    public boolean isOver(long arrivedNanos, long deadlineNanos, long nowNanos) {
        long waitsNanos = Math.min((deadlineNanos - arrivedNanos) / 2, maxNanos);
        boolean hasWaited =
                nowNanos - arrivedNanos >= Math.max(waitsNanos, minNanos) && nowNanos - lostAtNanos >= minNanos;
        return !known && (hasWaited || nowNanos - deadlineNanos >= 0);
    }
}
