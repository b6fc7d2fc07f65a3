package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.jepsen.run.ProgramOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class FaultScheduleTest {
    private static final long QUIET_MILLIS = 1_500;
    private static final List<FaultKind> ALL = Arrays.stream(FaultKind.values())
            .filter(kind -> !kind.needsProgram())
            .toList();

    @Test
    void of_withFaultsOfCopies_beginsWithThemAndAlternates() {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(FaultSchedule.of(seed, FaultKind.parse("kill-one,copies"), Duration.ofMinutes(1))
                            .steps())
                    .extracting(step -> step.kind().label())
                    .startsWith("pause-copy", "kill-one", "cut-copy", "kill-one", "pause-copy");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none             | lost-answer lagging-member no-majority kill-one lost-answer kill-one lagging-member
            kill-copy        | lost-answer kill-copy lagging-member kill-copy no-majority kill-one kill-copy
            copies           | pause-copy lost-answer+no-majority cut-copy lagging-member pause-copy kill-one cut-copy
            copies,kill-copy | pause-copy lost-answer+no-majority kill-copy cut-copy lagging-member kill-copy pause-copy
            """)
    void of_withFaultsOfCalls_plansThemBeforeThoseOfServers(String more, String order) {
        assertThat(labels("kill-one,lost-answer,lagging-member,no-majority," + more))
                .startsWith(order.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void of_defaultFaults_beginsEachWithinAMinute(boolean severalCopies, boolean service) {
        List<FaultKind> defaults = ProgramOptions.defaultFaults(severalCopies, service);
        for (long seed = 0; seed < 200; seed++) {
            List<FaultKind> begun = new ArrayList<>();
            long millis = QUIET_MILLIS;
            for (FaultSchedule.Step step :
                    FaultSchedule.of(seed, defaults, Duration.ofMinutes(5)).steps()) {
                millis = Math.max(millis, step.atMillis());
                if (millis < 60_000) {
                    begun.add(step.kind());
                    step.inner().forEach(inner -> begun.add(inner.kind()));
                }
                millis += usualMillis(step) + QUIET_MILLIS;
            }
            assertThat(begun.stream().map(FaultScheduleTest::nameInManual))
                    .as("seed " + seed)
                    .containsAll(defaults.stream()
                            .map(FaultScheduleTest::nameInManual)
                            .toList());
        }
    }

    private static String nameInManual(FaultKind kind) {
        return kind.group() == FaultKind.Group.PARTITION ? "partition" : kind.label();
    }

    /** Returns how long a step lasts on an idle machine, if the program's leases have a TTL of 3 s. */
    private static long usualMillis(FaultSchedule.Step step) {
        long inner =
                step.inner().stream().mapToLong(FaultScheduleTest::usualMillis).sum();
        return switch (step.kind()) {
            case PAUSE_COPY, CUT_COPY -> Math.max(3_500, inner) + step.lastingMillis();
            case LOST_ANSWER -> Math.max(7_500, inner);
            case LAGGING_MEMBER -> 10_500;
            case NO_MAJORITY -> 11_500;
            case KILL_COPY -> 1_500;
            case COMPACT_UNSEEN -> 200;
            default -> step.lastingMillis() + 500;
        };
    }

    @Test
    void of_defaultFaultsOfSeveralCopies_compactsAtTheEndOfEachCut() {
        assertThat(labels(FaultKind.format(ProgramOptions.defaultFaults(true, false))))
                .filteredOn(label -> label.contains("cut-copy") || label.contains("compact"))
                .isNotEmpty()
                .allMatch(label -> label.matches("cut-copy(\\+partition-[a-z-]+)?\\+compact-unseen"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            compact-unseen | cut-copy+compact-unseen cut-copy+compact-unseen
            compact,copies | pause-copy compaction cut-copy+compact-unseen
            compact        | compaction compaction
            copies         | pause-copy cut-copy
            """)
    void of_chosenFaults_compactsDuringACutOnlyIfAsked(String faults, String order) {
        assertThat(labels(faults)).startsWith(order.split(" "));
    }

    private static List<String> labels(String faults) {
        return FaultSchedule.of(1, FaultKind.parse(faults), Duration.ofMinutes(3)).steps().stream()
                .map(step -> Stream.concat(Stream.of(step), step.inner().stream())
                        .map(each -> each.kind().label())
                        .collect(Collectors.joining("+")))
                .toList();
    }

    @Test
    void plan_sameSeed_isTheSame() {
        assertThat(FaultSchedule.of(7, ALL, Duration.ofMinutes(5)))
                .isEqualTo(FaultSchedule.of(7, ALL, Duration.ofMinutes(5)));
        assertThat(FaultSchedule.of(7, ALL, Duration.ofMinutes(5)))
                .isNotEqualTo(FaultSchedule.of(8, ALL, Duration.ofMinutes(5)));
    }

    @Test
    void plan_longEnough_hasEveryKindAndEndsInTime() {
        for (long seed = 0; seed < 100; seed++) {
            Duration time = Duration.ofMinutes(25);
            List<FaultSchedule.Step> steps = FaultSchedule.of(seed, ALL, time).steps();
            assertThat(new HashSet<>(
                            steps.stream().map(FaultSchedule.Step::kind).toList()))
                    .hasSize(ALL.size());
            FaultSchedule.Step last = steps.get(steps.size() - 1);
            assertThat(last.atMillis() + last.lastingMillis()).isLessThan(time.toMillis());
            for (int i = 1; i < steps.size(); i++) {
                FaultSchedule.Step before = steps.get(i - 1);
                assertThat(steps.get(i).atMillis()).isGreaterThan(before.atMillis() + before.lastingMillis());
            }
        }
    }

    @Test
    void faults_byGroupAndName_areParsed() {
        assertThat(FaultKind.parse("none")).isEmpty();
        assertThat(FaultKind.parse("power, kill-leader,power-one"))
                .containsExactly(
                        FaultKind.POWER_ONE, FaultKind.POWER_MINORITY, FaultKind.POWER_ALL, FaultKind.KILL_LEADER);
        assertThatThrownBy(() -> FaultKind.parse("flood"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no fault flood: choose from none, all, or these groups");
    }
}
