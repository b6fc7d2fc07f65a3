package io.lockstep.client.internal.call;

import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The smoothed round-trip time of an endpoint, measured by reads that the member answers by itself. A faster sample has
 * a weight of 1/2 and a slower sample 1/16, since a slow response may just be a large one. After a failure, calls avoid
 * the endpoint for a second, and twice as long after each further consecutive failure. Then a probe measures it before
 * any call goes there. The same responses show whether the member's proof of its staleness is outdated.
 *
 * <p>The lock is shared by the calling threads and the event loop.
 */
final class EndpointLatency {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FIRST_AVOIDANCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DOUBLINGS = 5;
    /** A healthy member renews its proof every second. The rest leaves time for an election. */
    private static final long MAX_PROOF_AGE_MILLIS = 3000;

    /** How long an outdated proof counts. It must expire, since probes get no proof if the user may not read their key. */
    private static final long OUTDATED_NANOS = TimeUnit.SECONDS.toNanos(30);

    static final long UNKNOWN = Long.MAX_VALUE;

    private long roundTripNanos = UNKNOWN;
    private long measuredAtNanos;
    private long avoidedUntilNanos;
    private int failuresInARow;
    private boolean probing;
    private boolean outdated;
    private long provedAtNanos;

    /** @param header null if the response has none. That of etcd names no read path, and has no proof to judge */
    synchronized void answered(long nanos, @Nullable ResponseHeader header, long nowNanos) {
        if (header != null && header.getServed() != ReadPath.READ_PATH_UNSET) {
            outdated = !header.hasStalenessMillis() || header.getStalenessMillis() > MAX_PROOF_AGE_MILLIS;
            provedAtNanos = nowNanos;
        }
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

    /** Whether the member could not prove lately that its state is fresh, as when it is cut off. */
    synchronized boolean isOutdated(long nowNanos) {
        return outdated && nowNanos - provedAtNanos < OUTDATED_NANOS;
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
