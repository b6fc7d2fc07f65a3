package io.lockstep.node.serve.propose;

import java.util.concurrent.TimeUnit;

/**
 * Estimates the <em>base round</em>: how long a log entry takes to be committed if it does not have to wait for other
 * entries. This time is the latency of the network links and the disks. A <em>round</em> is the time from sending an
 * entry until its commit.
 *
 * <p>The shortest observed round is a good estimate until a link or a disk becomes slower. Long rounds alone do not
 * prove such a slowdown, because rounds also get longer when the {@link SendWindow} is full. If long rounds raised the
 * estimate, the window would grow, which would make the rounds longer still.
 *
 * <p>After a series of long rounds, the sender therefore waits until no entry is in flight. The next entry is a
 * <em>probe</em>, and its round becomes the new estimate.
 */
final class BaseRoundTime {
    /** A round may be this much longer merely because the CPUs are busy. */
    private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The highest estimate. A longer round is caused by a stall or a huge entry, and must not raise the limits any
     * further.
     */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The minimum number of base rounds between two probes. Probes must be rare, because each leaves the log idle for
     * about one base round.
     */
    private static final int ROUNDS_PER_PROBE = 20;

    private enum State {
        CONFIRMED,
        LONG_ROUNDS,
        PROBE_DUE,
        PROBING
    }

    private State state = State.PROBING;
    private long longSinceNanos;
    private long shortestEverNanos = MAX_NANOS;
    private long nanos;

    /** The estimate; 0 before the first commit. */
    long nanos() {
        return nanos;
    }

    /** Whether the next entry must wait until no other is in flight. */
    boolean isProbeDue() {
        return state == State.PROBE_DUE;
    }

    void sent() {
        if (isProbeDue()) {
            state = State.PROBING;
        }
    }

    void committed(long roundNanos, long nowNanos) {
        shortestEverNanos = Math.min(shortestEverNanos, roundNanos);
        if (state == State.PROBING || roundNanos < nanos) {
            nanos = roundNanos < NOISE_NANOS ? shortestEverNanos : Math.min(roundNanos, MAX_NANOS);
        }
        if (state == State.PROBING || roundNanos <= 2 * nanos + NOISE_NANOS) {
            state = State.CONFIRMED;
        } else if (state == State.CONFIRMED) {
            state = State.LONG_ROUNDS;
            longSinceNanos = nowNanos;
        } else if (nowNanos - longSinceNanos >= Math.max(MIN_PROBE_INTERVAL_NANOS, ROUNDS_PER_PROBE * nanos)) {
            state = State.PROBE_DUE;
        }
    }
}
