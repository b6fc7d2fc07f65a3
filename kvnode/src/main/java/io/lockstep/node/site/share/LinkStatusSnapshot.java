package io.lockstep.node.site.share;

import io.lockstep.proto.share.PeerLink;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a link's status, for other threads. The staleness bound is measured when the snapshot is read, so it
 * stays true however old the snapshot is.
 *
 * @param ageMillis measures the proven staleness bound; null if there is none
 */
record LinkStatusSnapshot(PeerLink link, @Nullable LongSupplier ageMillis) {
    PeerLink read(long receivedBytes) {
        PeerLink.Builder now = link.toBuilder().setReceivedBytes(receivedBytes);
        long behindMillis = ageMillis == null ? -1 : ageMillis.getAsLong();
        return (behindMillis < 0 ? now : now.setBehindMillis(behindMillis)).build();
    }

    /**
     * Adds elapsed time to a link's staleness bound. A negative time means that it is unknown, and removes the bound.
     */
    static PeerLink aged(PeerLink link, long ageMillis) {
        PeerLink.Builder later = link.toBuilder().clearBehindMillis();
        boolean isProven = link.hasBehindMillis() && ageMillis >= 0;
        return (isProven ? later.setBehindMillis(link.getBehindMillis() + ageMillis) : later).build();
    }
}
