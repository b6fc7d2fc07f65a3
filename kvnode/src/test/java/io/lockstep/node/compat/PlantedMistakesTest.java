package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Would {@link DifferentialTest} notice? Two etcds, one of them with a mistake in front of it, are told apart. */
@Tag("full")
class PlantedMistakesTest {
    private static final int MAX_SEEDS = 50;
    private static final int STEPS_PER_SEED = 400;

    private static Server oracleProcess;
    private static Server subjectProcess;
    private static Connection oracle;
    private static Connection subject;

    /** Each run begins by emptying them. */
    @BeforeAll
    static void start() {
        Path etcd = Servers.etcdOrSkip();
        oracleProcess = EtcdServer.start(etcd);
        subjectProcess = EtcdServer.start(etcd);
        oracle = oracleProcess.connect();
        subject = subjectProcess.connect();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(oracle, subject, oracleProcess, subjectProcess)) {
            if (each != null) {
                each.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void mistake_plantedInLeasesOfServer_isFound(PlantedLeaseDifference mistake) {
        find(mistake, mistake::in, AllowedDifferences.intended(), StepGenerator::ofLeases);
    }

    @ParameterizedTest
    @EnumSource
    void mistake_plantedInServer_isFound(PlantedDifference mistake) {
        find(mistake, mistake::in, AllowedDifferences.none(), StepGenerator::ofKeys);
    }

    private static void find(
            Enum<?> mistake,
            UnaryOperator<Target> planted,
            AllowedDifferences allowed,
            LongFunction<StepGenerator> generators) {
        DifferentialRun run = new DifferentialRun(oracle, planted.apply(subject), allowed, generators)
                .shrinkingFor(Duration.ofMillis(500));
        Optional<DifferentialRun.Mismatch> found = Optional.empty();
        for (int seed = 1; seed <= MAX_SEEDS && found.isEmpty(); seed++) {
            found = run.run(seed, STEPS_PER_SEED);
        }
        assertThat(found).as("no step of any seed met " + mistake).isPresent();
        System.out.println(mistake + ": " + found.get().describe());
    }
}
