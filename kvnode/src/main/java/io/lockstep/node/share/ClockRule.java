package io.lockstep.node.share;

import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import java.util.concurrent.TimeUnit;

/**
 * Stops a link whose rows have a clock far ahead. Such a version would win against every concurrent write, and pull
 * this site's clock along with it.
 */
final class ClockRule {
    /** Sites whose clocks have jumped count on from there, one microsecond for each write. */
    private static final long COUNTED_MILLIS = 1_000;

    private ClockRule() {}

    /**
     * Returns the record, with the distance of a clock that an operator has just accepted.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    static Share checked(Share share, Page page, long wallMillis) {
        Version newest = page.getRowsList().stream()
                .map(row -> row.getVersions(0))
                .min(RowRules.NEWEST_FIRST)
                .orElse(Version.getDefaultInstance());
        long clockMillis = TimeUnit.MICROSECONDS.toMillis(newest.getClockMicros());
        long aheadMillis = clockMillis - wallMillis;
        if (aheadMillis <= share.getAcceptedAheadMillis() + ShareLimits.MAX_CLOCK_AHEAD_MILLIS
                || clockMillis <= TimeUnit.MICROSECONDS.toMillis(share.getClockMicros()) + COUNTED_MILLIS) {
            return share;
        }
        if (Peers.find(share, page.getSite()).orElseThrow().getClockAccepted()) {
            return share.toBuilder().setAcceptedAheadMillis(aheadMillis).build();
        }
        throw Refusals.refused("the clock of site " + newest.getSite() + " is " + aheadMillis / 1_000
                + " s ahead of site " + share.getSite() + ": correct the clock that is wrong; to continue without"
                + " waiting for that time, run kv site accept-clock " + page.getSite() + " at site " + share.getSite());
    }
}
