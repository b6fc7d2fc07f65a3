package io.lockstep.node.serve.expiry;

import java.util.concurrent.TimeUnit;

/**
 * Notifies all other members of a condition, and repeats the notice for as long as the condition is true.
 *
 * <p>A notice is never revoked. Instead it times out at the receiver, so it also expires if its sender dies. A notice
 * has no payload, so it gets through a link that drops large packets. Members that run release 0.6.0 neither send nor
 * read these notices.
 */
final class RepeatedNotice {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long TIMEOUT_NANOS = 3 * INTERVAL_NANOS;

    private final LeaseCluster cluster;
    private final String kind;

    /** Used only by the clock thread. */
    private long nextNanos;

    /** Written by the event loops that receive, read by the clock thread. */
    private volatile long validUntilNanos;

    RepeatedNotice(LeaseCluster cluster, String kind, long nowNanos) {
        this.cluster = cluster;
        this.kind = kind;
        this.nextNanos = nowNanos;
        this.validUntilNanos = nowNanos;
        cluster.onNotice(kind, receivedNanos -> validUntilNanos = receivedNanos + TIMEOUT_NANOS);
    }

    void sendIf(boolean holds, long nowNanos) {
        if (holds && nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + INTERVAL_NANOS;
            cluster.notifyPeers(kind);
        }
    }

    boolean holdsElsewhere(long nowNanos) {
        return nowNanos - validUntilNanos < 0;
    }
}
