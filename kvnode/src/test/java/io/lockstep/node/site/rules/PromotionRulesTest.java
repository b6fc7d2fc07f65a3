package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.lockstep.node.state.apply.RevisionJump;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Revisions are fencing tokens, so they must rise through promotions and recoveries in any order. */
final class PromotionRulesTest {
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long MINUTE_MILLIS = 60_000;

    private static long promoted(long revision, long epoch, long nowMillis) {
        SiteState standby = new SiteState(
                Site.getDefaultInstance(),
                revision,
                SiteRecord.newBuilder().setEpoch(epoch).build(),
                SiteFitness.getDefaultInstance(),
                false);
        Timeline fresh = Timeline.newBuilder().setStartedMillis(nowMillis).build();
        return revision
                + PromotionRules.promote(standby, List.of(), fresh).getLead().getSkippedRevisions();
    }

    @Test
    void promotions_whoseClocksAreBehindTheRevisionsOrAbsurd_stillStartApart() {
        long yearMillis = 365 * 24 * 60 * MINUTE_MILLIS;
        long shared = promoted(10, 0, START_MILLIS + yearMillis);
        for (long nowMillis : List.of(0L, START_MILLIS, START_MILLIS + 200 * yearMillis)) {
            long first = promoted(shared, 1, nowMillis);

            assertThat(first - shared).isBetween(100_000_000L, 200_000_000L);
            assertThat(promoted(shared, 1, nowMillis + MINUTE_MILLIS)).isNotCloseTo(first, within(100_000L));
        }
    }

    @Test
    void promotionOrRecovery_betweenTwoRestoresOfOneBackup_startsBetweenThem() {
        SiteRecord backup = SiteRecord.getDefaultInstance();
        long first = new RevisionJump(backup, 10, START_MILLIS).ofRestore();
        SiteRecord restored = SiteRecord.newBuilder()
                .addTimelines(Timeline.newBuilder()
                        .setCause(Timeline.Cause.RESTORE)
                        .setStartedMillis(START_MILLIS + 500) // "kv recover" jumps before the cluster starts
                        .setFirstRevision(first + 1))
                .build();
        SiteState standby = new SiteState(
                Site.getDefaultInstance(), first + 500, restored, SiteFitness.getDefaultInstance(), false);
        for (long laterMillis : List.of(2_000L, 30 * MINUTE_MILLIS, 170 * MINUTE_MILLIS, 600 * MINUTE_MILLIS)) {
            long nowMillis = START_MILLIS + laterMillis;
            Timeline fresh = Timeline.newBuilder().setStartedMillis(nowMillis).build();

            long promoted = standby.revision()
                    + PromotionRules.promote(standby, List.of(), fresh)
                            .getLead()
                            .getSkippedRevisions();

            long recovered = new RevisionJump(restored, standby.revision(), nowMillis).ofRecovery();

            long second = new RevisionJump(backup, 10, nowMillis + 2_000).ofRestore();
            assertThat(List.of(promoted, recovered))
                    .allSatisfy(start -> assertThat(start).isBetween(first + 100_000, second - 100_000));
        }
    }

    @Test
    void overtaking_byASpareCopy_isRefused() {
        SiteRecord restored = SiteRecord.newBuilder()
                .addTimelines(Timeline.newBuilder().setCause(Timeline.Cause.RESTORE))
                .build();
        Site none = Site.getDefaultInstance();
        SiteState spare = new SiteState(none, 5, restored, SiteFitness.getDefaultInstance(), false);

        assertThatThrownBy(() -> PromotionRules.pause(spare, none, 10)).hasMessageContaining("restored from a backup");
    }

    @Test
    void promotion_afterARecoveryOfThePromotedSource_startsAboveIt_withoutAskingIt() {
        long shared = promoted(10, 0, START_MILLIS);
        for (int minutes = 0; minutes < 60; minutes++) {
            long nowMillis = START_MILLIS + minutes * MINUTE_MILLIS;
            long recovered =
                    new RevisionJump(SiteRecord.newBuilder().setEpoch(1).build(), shared, nowMillis).ofRecovery();

            assertThat(recovered).isGreaterThanOrEqualTo(shared + 10_000_000);
            assertThat(promoted(shared, 1, nowMillis + MINUTE_MILLIS)).isGreaterThan(recovered + 10_000_000);
        }
    }
}
