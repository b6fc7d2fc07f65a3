package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.state.apply.FeatureLevel;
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
                false);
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

    private static SetSite yieldWith(long leases, long maxLeases) {
        return yieldWith(leases, maxLeases, FeatureLevel.FLOOR);
    }

    private static SetSite yieldWith(long leases, long maxLeases, int level) {
        Site source = Site.newBuilder().setClusterId(1).build();
        SiteRecord leads = at(10).record();
        SiteRecord follows = leads.toBuilder()
                .setRole(SiteRecord.Role.FOLLOWS)
                .setSource(source)
                .build();
        return SwitchoverRules.yieldTo(
                new SiteState(
                        source,
                        10,
                        leads,
                        SiteFitness.newBuilder().setLeases(leases).build(),
                        false),
                new SiteState(
                        Site.newBuilder().setClusterId(2).addEndpoints("b:2379").build(),
                        10,
                        follows,
                        SiteFitness.newBuilder()
                                .setMaxLeases(maxLeases)
                                .setFeatureLevel(level)
                                .build(),
                        false),
                "");
    }

    @Test
    void yieldTo_successorHoldsTooFewLeases_isRefused() {
        assertThatThrownBy(() -> yieldWith(501, 500)).hasMessageContainingAll("501 leases", "only 500");
        assertThat(yieldWith(500, 500).hasFollow()).isTrue();
    }

    @Test
    void yieldTo_successorBelowTheFloor_isRefused() {
        assertThatThrownBy(() -> yieldWith(0, 500, FeatureLevel.FLOOR - 1))
                .hasMessageContainingAll("b:2379 is below feature level", "kv upgrade finish --endpoints b:2379");
    }
}
