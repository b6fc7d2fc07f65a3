package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SwitchoverRulesTest {
    private static SiteState at(long revision) {
        return new SiteState(
                Site.getDefaultInstance(),
                revision,
                SiteRecord.newBuilder()
                        .addTimelines(Timeline.newBuilder().setId(7))
                        .build(),
                SiteFitness.getDefaultInstance(),
                SiteState.Software.CURRENT);
    }

    private static Optional<SetSite> takeOver(long here, long source) {
        return SwitchoverRules.takeOver(at(here), at(source), List.of(), Timeline.getDefaultInstance());
    }

    /** In a real switch, the last revision nearly always arrives before the successor looks. */
    @Test
    void takeOver_withoutTheSourcesLastRevision_waits() {
        assertThat(takeOver(9, 10)).isEmpty();
        assertThat(takeOver(10, 10)).isPresent();
    }
}
