package io.lockstep.client.internal.stream;

import io.lockstep.api.WatchResponse;
import io.lockstep.proto.site.History;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Optional;

/**
 * The history that a watch's revisions came from. A cluster that was wiped, restored or rolled back may use the same
 * revisions for other changes, so a watch that resumed there would skip them.
 *
 * <p>Each response names the site's newest timeline and term id. If they are new to the watch, it compares the site's
 * history with this one before it delivers the response. So it continues after an election, a switch or a restore if,
 * and only if, the site has all that the watch has seen. The watch holds the lock.
 */
final class WatchedHistory {
    private History history = History.getDefaultInstance();
    private long timeline;
    private long termId;

    boolean covers(WatchResponse response) {
        return response.getTimeline() == timeline && response.getMark() == termId;
    }

    /**
     * Returns whether the watch may continue with this response.
     *
     * @param ofSite the history of the responding site; empty if that is unknown
     * @param seen the revision up to which the watch has delivered all changes
     */
    boolean continuesIn(Optional<History> ofSite, WatchResponse response, long seen) {
        long revision = response.getHeader().getRevision();
        if (ofSite.isPresent() && history.getTimelinesCount() > 0 && seen > TimelineLists.EMPTY) {
            SiteHistoryRelation.Kind kind = SiteHistoryRelation.of(
                            history.toBuilder().setRevision(seen).build(),
                            ofSite.get().toBuilder().setRevision(revision).build())
                    .kind();
            if (kind != SiteHistoryRelation.Kind.BEHIND) {
                // A member that merely lags sends no events yet. Its next response is compared again.
                return kind == SiteHistoryRelation.Kind.AHEAD
                        || (ofSite.get().getTimelinesCount() == 0 && revision <= seen);
            }
        }
        history = ofSite.orElse(history);
        timeline = response.getTimeline();
        termId = response.getMark();
        return true;
    }
}
