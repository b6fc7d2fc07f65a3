package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notifies all other members of a condition, and repeats the notice for as long as the condition is true.
 *
 * <p>A notice is never revoked. Instead it times out at the receiver, so it also expires if its sender dies. A notice
 * carries only one number, so it gets through a link that drops large packets.
 */
final class RepeatedNotice {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long TIMEOUT_NANOS = 3 * INTERVAL_NANOS;

    private final LeaseCluster cluster;
    private final String kind;

    /** Used only by the clock thread. */
    private long nextNanos;

    /** Written by the event loops that receive, read by the clock thread, as is the next field. */
    private volatile long validUntilNanos;

    private final AtomicLong largestValue = new AtomicLong();

    RepeatedNotice(LeaseCluster cluster, String kind, long nowNanos) {
        this.cluster = cluster;
        this.kind = kind;
        this.nextNanos = nowNanos;
        this.validUntilNanos = nowNanos;
        cluster.onNotice(kind, this::onReceived);
    }

    private void onReceived(ByteString payload, long receivedNanos) {
        validUntilNanos = receivedNanos + TIMEOUT_NANOS;
        if (payload.size() == Long.BYTES) {
            largestValue.accumulateAndGet(payload.asReadOnlyByteBuffer().getLong(), Math::max);
        }
    }

    void sendIf(boolean holds, long value, long nowNanos) {
        if (holds && nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + INTERVAL_NANOS;
            cluster.notifyPeers(
                    kind, ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, value)));
        }
    }

    boolean holdsElsewhere(long nowNanos) {
        return nowNanos - validUntilNanos < 0;
    }

    /** Returns the largest number that has arrived since the last call, or 0. */
    long takeLargestValue() {
        return largestValue.getAndSet(0);
    }
}
