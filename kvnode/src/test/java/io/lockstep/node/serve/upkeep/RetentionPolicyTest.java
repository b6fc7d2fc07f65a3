package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.config.CompactionRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates a store that gets one revision a second, and asks the rule every 20 s. */
class RetentionPolicyTest {
    private static final int STEP_SECONDS = 20;

    private final RetentionAgeStore ageStore = new InMemoryAgeStore();

    /** Returns each compaction as "minute:revision". */
    private static List<String> run(RetentionPolicy rule, Duration time, int leadsFromMinute) {
        List<String> compactions = new ArrayList<>();
        for (int second = 0; second <= time.toSeconds(); second += STEP_SECONDS) {
            long now = TimeUnit.SECONDS.toNanos(second);
            OptionalLong due = rule.due(now, 1 + second, second >= 60 * leadsFromMinute);
            if (due.isPresent()) {
                compactions.add(second / 60 + ":" + due.getAsLong());
                rule.done(now, due.getAsLong());
            }
        }
        return compactions;
    }

    @Test
    void of_everyKindOfRule_compactsUnlessItIsOff() {
        CompactionRule off = new CompactionRule.Off();
        CompactionRule periodic = new CompactionRule.Periodic(Duration.ofHours(1));
        CompactionRule revisions = new CompactionRule.KeepRevisions(10);

        assertThat(RetentionPolicy.of(off, ageStore, 0)).isEmpty();
        assertThat(RetentionPolicy.of(periodic, ageStore, 0)).containsInstanceOf(RetentionPolicy.Periodic.class);
        assertThat(RetentionPolicy.of(revisions, ageStore, 0)).containsInstanceOf(RetentionPolicy.KeepRevisions.class);
    }

    @Test
    void periodic_shorterThanAnHour_compactsOncePerPeriodToAPeriodAgo() {
        RetentionPolicy rule = new RetentionPolicy.Periodic(Duration.ofMinutes(30), ageStore, 0);

        assertThat(run(rule, Duration.ofMinutes(95), 0)).containsExactly("30:1", "60:1801", "90:3601");
    }

    @Test
    void periodic_longerThanAnHour_compactsEveryHourAfterTheFirstPeriod() {
        RetentionPolicy rule = new RetentionPolicy.Periodic(Duration.ofHours(3), ageStore, 0);

        List<String> compactions = run(rule, Duration.ofHours(5), 0);

        assertThat(compactions).containsExactly("180:1", "240:3601", "300:7201");
    }

    @Test
    void periodic_leadsOnlyLater_hasFollowedTheRevisions() {
        RetentionPolicy rule = new RetentionPolicy.Periodic(Duration.ofMinutes(30), ageStore, 0);

        assertThat(run(rule, Duration.ofMinutes(50), 45)).containsExactly("45:901");
    }

    @Test
    void periodic_compactionFails_isTriedAgainAtTheNextCheck() {
        RetentionPolicy rule = new RetentionPolicy.Periodic(Duration.ofMinutes(10), ageStore, 0);
        List<Integer> dueAt = new ArrayList<>();
        for (int second = 0; second <= 640; second += STEP_SECONDS) {
            if (rule.due(TimeUnit.SECONDS.toNanos(second), 1 + second, true).isPresent()) {
                dueAt.add(second);
            }
        }

        assertThat(dueAt).containsExactly(600, 620, 640);
    }

    @Test
    void keepRevisions_everyFiveMinutes_leavesAsManyAsAreKept() {
        RetentionPolicy rule = new RetentionPolicy.KeepRevisions(400);

        assertThat(run(rule, Duration.ofMinutes(16), 0)).containsExactly("10:201", "15:501");
    }

    @ParameterizedTest
    @CsvSource({"180, 49", "3000, 35", "72000, 27"})
    void periodic_restartsMoreOftenThanThePeriod_compactsButNeverEarly(int lifeSeconds, int mostKeptHours) {
        Duration period = Duration.ofDays(1);
        Random origins = new Random(1);
        long revision = 1;
        long compacted = 0;
        while (revision < 4 * period.toSeconds()) {
            long now = origins.nextLong();
            RetentionPolicy rule = new RetentionPolicy.Periodic(period, ageStore, now);
            for (int second = 0; second < lifeSeconds; second += STEP_SECONDS) {
                OptionalLong due = rule.due(now, revision, true);
                if (due.isPresent()) {
                    compacted = due.getAsLong();
                    assertThat(revision - compacted).isGreaterThanOrEqualTo(period.toSeconds());
                    rule.done(now, compacted);
                }
                now += TimeUnit.SECONDS.toNanos(STEP_SECONDS);
                revision += STEP_SECONDS;
            }
        }

        assertThat(Duration.ofSeconds(revision - compacted)).isLessThan(Duration.ofHours(mostKeptHours));
    }

    @Test
    void periodic_storeWasRolledBack_givesNewRevisionsNoOldAge() {
        ageStore.write(new long[] {100, TimeUnit.MINUTES.toNanos(20)});

        assertThat(run(new RetentionPolicy.Periodic(Duration.ofMinutes(30), ageStore, 0), Duration.ofMinutes(29), 0))
                .isEmpty();
    }
}
