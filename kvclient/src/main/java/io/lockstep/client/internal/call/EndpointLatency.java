package io.lockstep.client.internal.call;

import java.util.concurrent.TimeUnit;

/**
 * The smoothed round-trip time of an endpoint, measured by reads that the member answers by itself. A faster sample has
 * a weight of 1/2 and a slower sample 1/16, since a slow answer may just be a large one. After a failure, calls avoid
 * the endpoint for a second, and twice as long after each further consecutive failure. Then a probe measures it before
 * any call goes there. The lock is shared by the calling threads and the event loop.
 */
final class EndpointLatency {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FIRST_AVOIDANCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DOUBLINGS = 5;
    static final long UNKNOWN = Long.MAX_VALUE;

    private long roundTripNanos = UNKNOWN;
    private long measuredAtNanos;
    private long avoidedUntilNanos;
    private int failuresInARow;
    private boolean probing;

    synchronized void answered(long nanos, long nowNanos) {
        if (roundTripNanos == UNKNOWN) {
            roundTripNanos = nanos;
        } else {
            roundTripNanos += (nanos - roundTripNanos) / (nanos < roundTripNanos ? 2 : 16);
        }
        measuredAtNanos = nowNanos;
        failuresInARow = 0;
        probing = false;
    }

    synchronized void failed(long nowNanos) {
        roundTripNanos = UNKNOWN;
        avoidedUntilNanos = nowNanos + (FIRST_AVOIDANCE_NANOS << Math.min(failuresInARow, MAX_DOUBLINGS));
        failuresInARow++;
        probing = false;
    }

    /** Returns {@link #UNKNOWN} if the endpoint was never measured, or has failed since. */
    synchronized long roundTripNanos() {
        return roundTripNanos;
    }

    synchronized boolean isAvoided(long nowNanos) {
        return failuresInARow > 0 && nowNanos - avoidedUntilNanos < 0;
    }

    /**
     * Returns whether a probe is due. If so, the caller must send it, and call {@link #answered} or {@link #failed}.
     */
    synchronized boolean takeProbe(long nowNanos) {
        boolean old = roundTripNanos == UNKNOWN || nowNanos - measuredAtNanos > PROBE_INTERVAL_NANOS;
        if (probing || !old || isAvoided(nowNanos)) {
            return false;
        }
        probing = true;
        return true;
    }
}
