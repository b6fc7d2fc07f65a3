package io.lockstep.cli.walk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The whole walk. docs/internals/operators-walk.md describes the properties that choose a part of it. */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
@Timeout(value = 1, unit = TimeUnit.DAYS)
final class WalkSoakTest {
    private static final String SETUPS = "cluster,standby,standby+users+lease,shared,standbys,both,both+archive";

    @TempDir
    Path temp;

    private static List<Setup> setups() {
        return Stream.of(System.getProperty("walk.setups", SETUPS).split(","))
                .map(Setup::parse)
                .toList();
    }

    private void run(String name, int minutes, Consumer<Walks> plan) throws Exception {
        Report report = new Report(Path.of(System.getProperty("walk.report", "target/walk-" + name + ".txt")));
        Walks walks = new Walks(temp, report, Duration.ofMinutes(Integer.getInteger("walk.minutes", minutes)));
        plan.accept(walks);
        assertThat(walks.run(Integer.getInteger("walk.walkers", 12)))
                .extracting(Report.Failure::walk)
                .isEmpty();
    }

    @Test
    void pairs_inEachSetup_violateNoOracle() throws Exception {
        String pattern = System.getProperty("walk.pairs", ".*");
        run("pairs", 12 * 60, walks -> setups().forEach(setup -> walks.addPairs(setup, pattern)));
    }

    @Test
    void seeded_walks_violateNoOracle() throws Exception {
        long first = Long.getLong("walk.firstSeed", 1);
        long seeds = Long.getLong("walk.seeds", 1_000);
        run(
                "seeded",
                60,
                walks -> setups().forEach(setup ->
                        LongStream.range(first, first + seeds).forEach(seed -> walks.addSeeded(setup, seed))));
    }

    @Test
    void given_steps_violateNoOracle() throws Exception {
        String steps = System.getProperty("walk.steps", "both+users+lease: switch c, switch a, fail-over c, rejoin a");
        run("steps", 60, walks -> walks.add(steps));
    }
}
