package io.lockstep.node.site.share;

import io.lockstep.proto.share.PeerLink;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a link, for other threads. The bound is measured when the report is read, so it stays true however old
 * the report is.
 *
 * @param ageMillis measures the proven bound; null if there is none
 */
record LinkReport(PeerLink link, @Nullable LongSupplier ageMillis) {
    PeerLink read(long receivedBytes) {
        PeerLink.Builder now = link.toBuilder().setReceivedBytes(receivedBytes);
        long behindMillis = ageMillis == null ? -1 : ageMillis.getAsLong();
        return (behindMillis < 0 ? now : now.setBehindMillis(behindMillis)).build();
    }

    /** Returns a link as it is known some time later. If that time is negative, and so unproven, the bound is lost. */
    static PeerLink aged(PeerLink link, long ageMillis) {
        PeerLink.Builder later = link.toBuilder().clearBehindMillis();
        boolean isProven = link.hasBehindMillis() && ageMillis >= 0;
        return (isProven ? later.setBehindMillis(link.getBehindMillis() + ageMillis) : later).build();
    }
}
