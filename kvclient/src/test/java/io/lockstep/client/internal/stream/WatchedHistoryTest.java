package io.lockstep.client.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchResponse;
import io.lockstep.proto.mark.Mark;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The watch has seen revision 10 of timeline 1, whose only term has the id 1. */
final class WatchedHistoryTest {
    private static final History ORIGINAL = withTerm(withTimeline(History.getDefaultInstance(), 1, 1), 1, 1);

    private final WatchedHistory watched = new WatchedHistory();

    WatchedHistoryTest() {
        watched.continuesIn(Optional.of(ORIGINAL), response(ORIGINAL, 5), 0);
    }

    private static History withTimeline(History history, long id, long parent) {
        return history.toBuilder()
                .addTimelines(Timeline.newBuilder().setId(id).setParentRevision(parent))
                .build();
    }

    private static History withTerm(History history, long id, long after) {
        return history.toBuilder()
                .addMarks(Mark.newBuilder().setId(id).setAfter(after))
                .build();
    }

    private static WatchResponse response(History site, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .setTimeline(TimelineLists.newestId(site.getTimelinesList()))
                .setMark(TermIdLists.newestId(site.getMarksList()))
                .build();
    }

    private boolean continuesAt(History site, long revision) {
        WatchResponse response = response(site, revision);
        return watched.covers(response) || watched.continuesIn(Optional.of(site), response, 10);
    }

    @Test
    void electionOrSwitch_continues() {
        assertThat(continuesAt(withTerm(ORIGINAL, 2, 10), 20)).isTrue();
        assertThat(continuesAt(withTimeline(ORIGINAL, 2, 12), 20)).isTrue();
    }

    @Test
    void restore_continuesOnlyIfTheBackupHasAllThatWasSeen() {
        assertThat(continuesAt(withTimeline(ORIGINAL, 0, 9), 20)).isFalse();
        assertThat(continuesAt(withTimeline(ORIGINAL, 0, 10), 20)).isTrue();
    }

    @Test
    void wipe_endsAlsoBeforeTheFirstTimeline() {
        assertThat(continuesAt(History.getDefaultInstance(), 20)).isFalse();
        assertThat(continuesAt(withTimeline(History.getDefaultInstance(), 2, 1), 20))
                .isFalse();
    }

    @Test
    void rolledBackDisks_lookLikeALaggingMemberUntilTheyAreWrittenTo() {
        History rolledBack = withTerm(ORIGINAL, 2, 7);

        assertThat(continuesAt(rolledBack, 7)).isTrue();
        assertThat(continuesAt(rolledBack, 11)).isFalse();
    }
}
