package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.site.rules.SourceHistoryRules.Step;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A source at revision 5 answers a standby that is at revision 9. */
class SourceHistoryRulesTest {
    private static final Site SOURCE =
            Site.newBuilder().setClusterId(1).addEndpoints("a:2379").build();
    private static final List<Timeline> TIMELINES =
            List.of(Timeline.newBuilder().setId(7).setParentRevision(1).build());

    private static Step check(List<Timeline> ofStandby, List<Timeline> ofSource) {
        SiteRecord.Builder standby = SiteRecord.newBuilder()
                .setRole(SiteRecord.Role.FOLLOWS)
                .setSource(SOURCE)
                .addAllTimelines(ofStandby);
        return SourceHistoryRules.check(
                state(Site.newBuilder().setClusterId(2).build(), 9, standby),
                state(SOURCE, 5, SiteRecord.newBuilder().addAllTimelines(ofSource)),
                true);
    }

    private static SiteState state(Site site, long revision, SiteRecord.Builder record) {
        return new SiteState(site, revision, record.build(), SiteFitness.getDefaultInstance(), false);
    }

    @Test
    void source_wentBackAndTimelinesCanNotTell_staysRefused() {
        assertThat(List.of(check(List.of(), List.of()), check(TIMELINES, TIMELINES)))
                .extracting(step -> step.change().getFollow().getSource().getClusterId())
                .containsOnly(SiteHistoryRelation.DISTRUSTED);
    }

    @Test
    void source_wasWipedAndHasNoTimelineYet_isRefusedOnlyUntilItIsRestored() {
        Step step = check(TIMELINES, List.of());

        assertThat(step).isInstanceOf(Step.Refuse.class);
        assertThat(step.change()).isEqualTo(SiteState.NO_CHANGE);
    }
}
