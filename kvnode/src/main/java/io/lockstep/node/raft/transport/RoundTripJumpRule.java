package io.lockstep.node.raft.transport;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to replace a connection whose round-trip time has suddenly increased, for example after the network
 * route has changed.
 *
 * <p>BBR, one of TCP's congestion control algorithms, sizes its window according to the shortest round trip of the last
 * 10 s. If the round trip jumps from 1 ms to 150 ms, the window shrinks to a few packets, and grows back only slowly. A
 * new connection recovers sooner, because it measures the path from scratch.
 *
 * <p>A queue that builds up on a low-bandwidth link causes the same symptoms, but a new connection does not help in
 * that case. This rule therefore allows replacements only rarely.
 */
final class RoundTripJumpRule {
    private static final long MIN_ROUND_TRIP_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final int MIN_GROWTH = 8;
    private static final long MIN_DURATION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private long shortestNanos = Long.MAX_VALUE;
    private long healthyNanos;
    private long replacedNanos;

    RoundTripJumpRule(long nowNanos) {
        healthyNanos = nowNanos;
        replacedNanos = nowNanos - PAUSE_NANOS;
    }

    void onNewConnection() {
        shortestNanos = Long.MAX_VALUE;
    }

    /** Takes a measurement, and returns whether to replace the connection now. */
    boolean onMeasured(long roundTripNanos, boolean isWindowFull, long nowNanos) {
        shortestNanos = Math.min(shortestNanos, roundTripNanos);
        if (!isWindowFull || roundTripNanos < Math.max(MIN_ROUND_TRIP_NANOS, MIN_GROWTH * shortestNanos)) {
            healthyNanos = nowNanos;
        }
        if (nowNanos - healthyNanos < MIN_DURATION_NANOS || nowNanos - replacedNanos < PAUSE_NANOS) {
            return false;
        }
        replacedNanos = nowNanos;
        return true;
    }
}
