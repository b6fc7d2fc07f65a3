package io.lockstep.node.serve.propose;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long an entry takes to be committed if it waits behind no other: the delay of the links and disks.
 *
 * <p>The shortest round is a good estimate until a link or a disk becomes slower. Long rounds alone do not prove that,
 * because a full {@link SendWindow} lengthens them too. If they raised the estimate, the window would grow and lengthen
 * them further. So after a series of long rounds the window drains, and the next entry is a <em>probe</em>, whose round
 * replaces the estimate.
 */
final class BaseRoundTime {
    /** A round may be this much longer merely because the CPUs are busy. */
    private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Longer rounds are a stall or a huge entry, and must not widen the limits any further. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A probe leaves the log idle for about one base round, so this many pass between two probes. */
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
