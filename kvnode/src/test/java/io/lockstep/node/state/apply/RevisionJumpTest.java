package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Revisions rise through every jump, and keep the 14 digits that Lua's JSON library writes. */
class RevisionJumpTest {
    private static final long LUA_LIMIT = 100_000_000_000_000L;
    private static final long NOW = 1_800_000_000_000L;
    private static final long CLOCK = 3_277_440_000_000L;
    private static final long PER_EPOCH = 100_000_000;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final SiteRecord SITE = SiteRecord.getDefaultInstance();

    private static SiteRecord withTimeline(Timeline.Cause cause, long firstRevision, long startedMillis) {
        return SiteRecord.newBuilder()
                .addTimelines(Timeline.newBuilder()
                        .setCause(cause)
                        .setFirstRevision(firstRevision)
                        .setStartedMillis(startedMillis))
                .build();
    }

    private static List<Long> jumps(SiteRecord site, long seen, long millis) {
        RevisionJump jump = new RevisionJump(site, seen, millis);
        return List.of(jump.ofRecovery(), jump.ofPromotion(1), jump.ofRestore());
    }

    @Test
    void jumps_ofAYoungCluster_countTenMicrosecondsSince2026() {
        assertThat(jumps(SITE, 3, NOW)).containsExactly(CLOCK, CLOCK + PER_EPOCH, CLOCK + 10 * PER_EPOCH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2027-01-01T00:00:00Z", "2050-06-01T00:00:00Z", "2057-01-01T00:00:00Z"})
    void jumps_oneAfterAnotherAtTheHighestWriteRate_reuseNothingAndKeepFourteenDigits(String time) {
        long millis = Instant.parse(time).toEpochMilli();
        long writtenInAnHour = 99_999 * 3_600;

        long first = new RevisionJump(SITE, 3, millis).ofRestore();
        SiteRecord restored = withTimeline(Timeline.Cause.RESTORE, first + 1, millis);
        long recovered = new RevisionJump(restored, first, millis + HOUR_MILLIS).ofRecovery();
        long promoted = new RevisionJump(restored, first, millis + 2 * HOUR_MILLIS).ofPromotion(1);
        long second = new RevisionJump(SITE, 3, millis + 3 * HOUR_MILLIS).ofRestore();

        assertThat(recovered).isGreaterThan(first + writtenInAnHour);
        assertThat(promoted).isGreaterThan(recovered + writtenInAnHour);
        assertThat(second).isGreaterThan(promoted + writtenInAnHour);
        assertThat(List.of(first, recovered, promoted, second)).allMatch(revision -> revision < LUA_LIMIT);
    }

    @Test
    void restores_afterTheYear2057_stillRiseWithTheClock() {
        long millis = Instant.parse("2060-01-01T00:00:00Z").toEpochMilli();
        long first = new RevisionJump(SITE, 3, millis).ofRestore();
        SiteRecord restored = withTimeline(Timeline.Cause.RESTORE, first + 1, millis);

        assertThat(new RevisionJump(restored, first + 9, millis + 1_000).ofRestore())
                .isEqualTo(first + 100_001);
        assertThat(new RevisionJump(SITE, 3, millis + 2_000).ofRestore()).isEqualTo(first + 200_000);
    }

    @Test
    void jumps_ofASiteThatBeganWithAClockOf1970_keepFourteenDigits() {
        assertThat(jumps(withTimeline(Timeline.Cause.RESTORE, 4, 60_000), 9, NOW))
                .isEqualTo(jumps(SITE, 9, NOW));
    }

    /** The expected numbers are those of release 0.9.0. */
    @Test
    void jumps_ofASiteWithSixteenDigits_countMicroseconds() {
        long seen = 1_790_000_000_000_000L;
        List<Long> expected = List.of(1_800_000_000_000_000L, 1_800_001_000_000_000L, 1_800_010_000_000_000L);

        assertThat(jumps(SITE, seen, NOW)).isEqualTo(expected);
        assertThat(jumps(withTimeline(Timeline.Cause.PROMOTION, seen, seen / 1_000), 3, NOW))
                .as("a standby that knows of its source's jump, and has not made it yet")
                .isEqualTo(expected);
        assertThat(jumps(withTimeline(Timeline.Cause.RESTORE, 4, -1), 3, NOW))
                .as("a member that 0.9.0 has restored, and that has never started")
                .isEqualTo(expected);
    }

    @Test
    void restore_afterPromotionsThatTheBackupLacks_startsAboveThem() {
        long promoted = new RevisionJump(SITE, 3, NOW).ofPromotion(10);

        assertThat(new RevisionJump(SITE, 3, NOW + 1_000).ofRestore()).isEqualTo(promoted + 100_000);
    }

    @Test
    void restores_ofASiteThatIsAheadOfTheClock_riseWithTheClock() {
        long ahead = CLOCK + 15 * PER_EPOCH;
        SiteRecord site = withTimeline(Timeline.Cause.START, ahead, NOW);

        assertThat(new RevisionJump(site, ahead + 9, NOW + 1_000).ofRestore()).isEqualTo(ahead + 100_000);
        assertThat(new RevisionJump(site, ahead + 9, NOW + 2_000).ofRestore()).isEqualTo(ahead + 200_000);
    }

    @Test
    void restores_withAWrongClock_startAboveTheBackupAndApart() {
        for (long millis : List.of(1_000L, 100 * NOW)) {
            assertThat(new RevisionJump(SITE, CLOCK, millis).ofRestore())
                    .isBetween(CLOCK + PER_EPOCH, CLOCK + 2 * PER_EPOCH)
                    .isNotEqualTo(new RevisionJump(SITE, CLOCK, millis + 1_000).ofRestore());
        }
    }
}
