package io.lockstep.node.state.share;

import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import java.util.concurrent.TimeUnit;

/**
 * Guards against clock skew: it stops a link whose rows have a clock far in the future. Such a version would win
 * against every concurrent write, and would drag this site's hybrid clock forward.
 */
final class ClockSkewGuard {
    /**
     * The tolerance above this site's hybrid clock. After a jump, such a clock advances by one microsecond per write.
     */
    private static final long COUNTED_MILLIS = 1_000;

    private ClockSkewGuard() {}

    /**
     * Checks the page's newest clock, and returns the record. If an operator has just accepted the peer's clock, the
     * returned record holds the accepted skew.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    static Share checked(Share share, Page page, long wallMillis) {
        Version newest = page.getRowsList().stream()
                .map(row -> row.getVersions(0))
                .min(VersionVectorMerge.NEWEST_FIRST)
                .orElse(Version.getDefaultInstance());
        long clockMillis = TimeUnit.MICROSECONDS.toMillis(newest.getClockMicros());
        long aheadMillis = clockMillis - wallMillis;
        if (aheadMillis <= share.getAcceptedAheadMillis() + ShareLimits.MAX_CLOCK_AHEAD_MILLIS
                || clockMillis <= TimeUnit.MICROSECONDS.toMillis(share.getClockMicros()) + COUNTED_MILLIS) {
            return share;
        }
        if (SharePeerLists.find(share, page.getSite()).orElseThrow().getClockAccepted()) {
            return share.toBuilder().setAcceptedAheadMillis(aheadMillis).build();
        }
        throw ShareErrorMessages.refused("the clock of site " + newest.getSite() + " is " + aheadMillis / 1_000
                + " s ahead of site " + share.getSite() + ": correct the clock that is wrong; to continue without"
                + " waiting for that time, run kv site accept-clock " + page.getSite() + " at site " + share.getSite());
    }
}
