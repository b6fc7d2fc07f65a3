package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nothing that the log accepts can stop a member, make members differ, or flood their logs. A seed fixes the choices of
 * a {@link GeneratedCommandsRun}, but not the ids that the cluster draws, so a failure also prints its last commands.
 */
@Tag("full")
final class GeneratedCommandsTest {
    private static final int COMMANDS = 1_000;

    @TempDir
    Path folder;

    static LongStream fewSeeds() {
        return LongStream.rangeClosed(1, 3);
    }

    static LongStream manySeeds() {
        long first = Long.getLong("generated.firstSeed", 4);
        return LongStream.range(first, first + Long.getLong("generated.seeds", 100));
    }

    @ParameterizedTest
    @MethodSource("fewSeeds")
    void oddCommands_withRestartsAndARecovery_harmNoMember(long seed) throws IOException {
        try (GeneratedCommandsRun run = new GeneratedCommandsRun(folder, seed)) {
            run.commit(COMMANDS / 2);
            run.restart();
            run.commit(COMMANDS / 2);
            run.correctAddress();
            run.requireEqualStates();
            run.recover();
            run.requireEqualStates();
            assertThat(run.logProblems()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("manySeeds")
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void manyMoreOddCommands_harmNoMember(long seed) throws IOException {
        oddCommands_withRestartsAndARecovery_harmNoMember(seed);
    }
}
