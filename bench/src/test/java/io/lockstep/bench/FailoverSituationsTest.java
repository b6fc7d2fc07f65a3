package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.bench.slow.Situation;
import io.lockstep.harness.process.UserNamespace;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("full")
class FailoverSituationsTest {
    @TempDir
    Path folder;

    private final StringWriter said = new StringWriter();

    /** The verdicts depend on the speed of the machine, so this only demands that each situation is measured. */
    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @Timeout(1_800)
    void situations_inTheirShortestForm_areAllMeasured() {
        assumeTrue(UserNamespace.isRoot(), "needs root");

        int exit = execute(
                "--situations all --peer none --rounds 1 --seconds 1 --steady-seconds 11 --backlog 10 --clients 30");

        assertThat(said.toString()).doesNotContain("FAILED");
        for (String label : Situation.labels()) {
            assertThat(said.toString()).containsPattern("(?m)^" + label + " .*\\d.*: (met|MISSED) ");
        }
        assertThat(exit).isEqualTo(said.toString().contains("MISSED") ? 1 : 0);
    }

    @Test
    @Timeout(180)
    void situations_ofAServerThatDoesNotStart_areEachShownAsFailed() {
        assumeTrue(UserNamespace.isRoot(), "needs root");

        assertThat(execute("--situations election --peer none --java-options=-XX:+NoSuchOption"))
                .isOne();

        assertThat(said.toString())
                .contains("FAILED: exited unexpectedly")
                .containsPattern("election-one-slow +FAILED")
                .containsPattern("election-both-slow +FAILED");
    }

    @ParameterizedTest
    @CsvSource({
        "--situations slow, unknown situation slow",
        "--situations all --backlog 1, --backlog is 1",
        "--situations all --peer null, --situations can't measure null",
        "--situations all --wanted 5, --wanted does not apply",
        "--situations crowd --clients 0, --clients is 0",
        "--situations cpu --millicores 0, --millicores is 0",
        "--situations kill --members 2, --members is 2",
        "--situations link --tls, --tls applies only to",
        "--situations kill --upgrade-from lockstep, --upgrade-from needs the situation routine",
        "--clients 5, --clients needs --situations",
        "--seconds 5, --seconds needs --situations"
    })
    void failover_withAWrongOption_isAUsageErrorAndStartsNothing(String words, String message) {
        assertThat(execute(words)).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(said.toString()).startsWith(message);
        assertThat(folder).isEmptyDirectory();
    }

    private int execute(String words) {
        List<String> arguments = new ArrayList<>(List.of("failover", "--dir", folder.toString()));
        arguments.addAll(List.of(words.split(" ", -1)));
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(said, true))
                .setErr(new PrintWriter(said, true))
                .execute(arguments.toArray(String[]::new));
    }
}
