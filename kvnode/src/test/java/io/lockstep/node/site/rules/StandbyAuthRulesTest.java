package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.SiteRestoreRules;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteUsers;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyAuthRulesTest {
    private static final Protection OPEN =
            Protection.newBuilder().setCertificates(false).build();
    private static final Protection USERS = OPEN.toBuilder().setUsers(true).build();
    private static final Protection BOTH =
            USERS.toBuilder().setCertificates(true).build();

    private static SiteState site(long id, SiteRecord record, Protection protection) {
        return new SiteState(
                Site.newBuilder()
                        .setClusterId(id)
                        .addEndpoints("site" + id + ":2379")
                        .build(),
                5,
                record,
                SiteFitness.newBuilder()
                        .setAuthEnabled(protection.getUsers())
                        .setProtection(protection)
                        .setFeatureLevel(FeatureLevel.FLOOR)
                        .build(),
                false);
    }

    private static SiteState source(Protection protection) {
        return site(1, SiteRecord.getDefaultInstance(), protection);
    }

    private static SiteState standby(Protection ofSource, Protection own, boolean isGuarded) {
        Site.Builder source = StandbyAuthRules.withProtection(source(ofSource).site(), source(ofSource));
        SiteRecord.Builder record = SiteRecord.newBuilder().setRole(SiteRecord.Role.FOLLOWS);
        return site(2, record.setSource(source.setGuarded(isGuarded)).build(), own);
    }

    @Test
    void linkOfAnEarlierRelease_withAGap_continuesAndIsAProblem() {
        SiteState standby = standby(USERS, OPEN, false);

        assertThat(StandbyAuthRules.hold(standby)).isEmpty();
        assertThat(StandbyAuthRules.adoptUsers(standby, source(USERS), false)).isEmpty();
        assertThat(StandbyAuthRules.exposure(standby).orElseThrow()).contains("no keys are served here");
        assertThatThrownBy(() -> StandbyAuthRules.requireFitToLead(standby)).hasMessageContaining("kv auth enable");
    }

    @Test
    void refusalOfTheCertificate_showsThatTheSourceRequiresOne() {
        SiteProbeResult refused = new SiteProbeResult(
                SiteProbeResult.Reachability.REFUSES, null, "it does not accept the certificate of --site-cert");

        assertThat(StandbyAuthRules.learnFromRefusal(standby(USERS, USERS, true), refused)
                        .orElseThrow()
                        .getFollow()
                        .getSource()
                        .getProtection())
                .isEqualTo(BOTH);
        assertThat(StandbyAuthRules.learnFromRefusal(standby(BOTH, USERS, true), refused))
                .isEmpty();
        assertThat(StandbyAuthRules.learnFromRefusal(standby(OPEN, OPEN, true), SiteProbeResult.NOBODY))
                .isEmpty();
    }

    @Test
    void usersWithoutAuth_areStoredOnlyAfterAForcedCopy() {
        SiteRecord copying = SiteRecord.newBuilder().setCopyFirst(true).build();
        SiteUsers open = SiteUsers.getDefaultInstance();

        assertThat(StandbyAuthRules.mayStore(copying, true, open)).isFalse();
        assertThat(StandbyAuthRules.mayStore(SiteRecord.getDefaultInstance(), true, open))
                .isTrue();
    }

    @Test
    void standby_withUsersOfItsOwn_neverLosesThemToTheSource() {
        SiteState standby = standby(USERS, OPEN, true);

        assertThat(StandbyAuthRules.adoptUsers(standby, source(USERS), false)).isPresent();
        assertThat(StandbyAuthRules.adoptUsers(standby, source(USERS), true)).isEmpty();
    }

    @Test
    void standby_withUsersButWithoutCertificates_neitherCopiesNorTakesOver() {
        SiteState standby = standby(BOTH, USERS, true);

        assertThat(StandbyAuthRules.hold(standby).orElseThrow()).startsWith("client certificates are required");
        assertThatThrownBy(() -> SwitchoverRules.yieldTo(source(BOTH), standby, ""))
                .hasMessageContaining("client certificates are required at this site");
    }

    @Test
    void standby_thatAllowsAGap_copiesAndTakesOver() {
        SiteState standby = standby(BOTH, OPEN.toBuilder().setAllowsOpen(true).build(), true);

        assertThat(StandbyAuthRules.exposure(standby)).isEmpty();
        assertThat(StandbyAuthRules.hold(standby)).isEmpty();
        assertThat(SwitchoverRules.yieldTo(source(BOTH), standby, "").hasFollow())
                .isTrue();
    }

    @Test
    void link_afterASwitchOrARestore_isGuarded() {
        SiteRecord restored =
                new SiteRestoreRules(SiteRecord.getDefaultInstance(), 1, 5).restoredToFollow(List.of("a:1"));

        assertThat(restored.getSource().getGuarded()).isTrue();
        assertThat(SwitchoverRules.yieldTo(source(OPEN), standby(OPEN, USERS, true), "")
                        .getFollow()
                        .getSource()
                        .getGuarded())
                .isTrue();
    }
}
