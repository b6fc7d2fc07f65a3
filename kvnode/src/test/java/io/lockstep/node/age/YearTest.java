package io.lockstep.node.age;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * What a member costs depends on its data and its load, never on its age. An aged member has lived through every day.
 * A fresh one is given the same keys and history at once, and lives through the last day only. The test knows no cause
 * of decay: it only compares each {@link CostMetric}.
 *
 * <p>A measurement restarts a member, which could heal it. So each age has a life of its own.
 */
@Tag("full")
class YearTest {
    private static final List<String> SCENARIOS = List.of(
            "none+archive",
            "settings+late_compaction+restarts+archive",
            "settings+history",
            "rising_keys+three_members",
            "queue+late_compaction+shared_prefix",
            "locks+compaction+standby",
            "kubernetes",
            "large_values+compaction+restarts");

    @TempDir
    Path temp;

    static List<String> scenarios() {
        return List.of(System.getProperty("year.scenarios", String.join(",", SCENARIOS))
                .split(",", -1));
    }

    /** Loads the classes and starts the shared threads, which would count against the first member. */
    @BeforeAll
    static void warmUp(@TempDir Path folder) throws Exception {
        assumeTrue(ThisProcess.isMeasurable(), "needs Linux with glibc 2.33 or newer");
        setLogLevel(Level.WARN);
        Costs.of(Scenario.parse("kubernetes+archive+standby"), 1, 1, folder.resolve("first"));
    }

    @AfterAll
    static void restoreLogLevel() {
        setLogLevel(Level.INFO);
    }

    private static void setLogLevel(Level level) {
        Stream.of("io.lockstep", "com.alipay.sofa.jraft")
                .forEach(name -> ((Logger) LoggerFactory.getLogger(name)).setLevel(level));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"settings+late_compaction+restarts+archive", "queue+late_compaction+shared_prefix", "kubernetes"
            })
    void month_ofALightLoad_leavesAMemberAsCheapAsAFreshOne(String scenario) throws Exception {
        compare(scenario, 30);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("scenarios")
    void year_ofALightLoad_leavesAMemberAsCheapAsAFreshOne(String scenario) throws Exception {
        compare(scenario, 1, 30, 365);
    }

    private record Day(int number, Costs aged, Costs fresh) {
        boolean exceeds(CostMetric figure) {
            return !figure.allows(aged.get(figure), fresh.get(figure));
        }
    }

    private void compare(String name, int... ages) throws Exception {
        Scenario scenario = Scenario.parse(name);
        List<Day> days = new ArrayList<>();
        for (int age : ages) {
            Costs fresh = Costs.of(scenario, age, age, temp.resolve("fresh"));
            Costs aged = Costs.of(scenario, 1, age, temp.resolve("aged"));
            assertThat(aged.contentHash()).as("the keys on day " + age).isEqualTo(fresh.contentHash());
            days.add(new Day(age, aged, fresh));
        }
        String table = table(name, days);
        System.out.println(table);
        assertThat(Stream.of(CostMetric.values()).filter(figure -> days.stream().anyMatch(day -> day.exceeds(figure))))
                .as("figures that grow with age%n%s", table)
                .isEmpty();
    }

    private static String table(String name, List<Day> days) {
        StringBuilder text = new StringBuilder("| %-42s | constant |".formatted(name));
        days.forEach(day -> text.append(" %9s |   fresh |".formatted("day " + day.number())));
        for (CostMetric figure : CostMetric.values()) {
            text.append("\n| %-42s | %8d |".formatted(figure.title, figure.constant));
            for (Day day : days) {
                text.append(" %s%8d | %7d |"
                        .formatted(
                                day.exceeds(figure) ? "!" : " ",
                                day.aged().get(figure) / figure.unit,
                                day.fresh().get(figure) / figure.unit));
            }
        }
        return text.append('\n').toString();
    }
}
