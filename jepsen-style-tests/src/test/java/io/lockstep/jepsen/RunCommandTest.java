package io.lockstep.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.process.Shell;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.run.ProgramOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("full")
final class RunCommandTest {
    @Test
    void again_readByAShell_givesTheSameTestWithTheProgramsWordsUnchanged() {
        ProgramOptions first = parse(
                "run",
                "--copies=2",
                "--duration=9",
                "--check",
                "test \"$A\" = 'b c'",
                "--",
                "echo",
                "@@a",
                "-n",
                "--",
                "*");
        String words = Shell.run("sh", "-c", "kv() { shift; printf '%s\\n' \"$@\"; }; " + first.again());

        assertThat(first.command()).containsExactly("echo", "@@a", "-n", "--", "*");
        assertThat(parse(words.lines().toArray(String[]::new))).isEqualTo(first);
    }

    @Test
    void defaultFaults_hitCopiesOnlyIfThereAreSeveral() {
        assertThat(parse("run", "--", "true").test().faults()).isNotEmpty().noneMatch(FaultKind::hitsCopy);
        assertThat(parse("run", "--copies=2", "--", "true").test().faults())
                .contains(FaultKind.PAUSE_COPY, FaultKind.CUT_COPY);
    }

    @Test
    void defaultFaults_loseResponses_andKillOnlyAService() {
        assertThat(parse("run", "--copies=2", "--", "true").test().faults())
                .contains(FaultKind.LOST_ANSWER, FaultKind.LAGGING_MEMBER, FaultKind.NO_MAJORITY)
                .doesNotContain(FaultKind.KILL_COPY);
        assertThat(parse("run", "--duration=9", "--", "true").test().faults()).contains(FaultKind.KILL_COPY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"90", "90s", "1m30s", "1.5m", "89500ms"})
    void duration_inSecondsOrWithUnits_isAccepted(String text) {
        assertThat(parse("run", "--duration", text, "--", "true").duration()).hasSeconds(90);
    }

    @Test
    void explicitFaults_getNoOthers() {
        assertThat(parse("run", "--duration=9", "-n", "copies", "--", "true")
                        .test()
                        .faults())
                .containsExactly(FaultKind.PAUSE_COPY, FaultKind.CUT_COPY);
    }

    @Test
    void results_byDefault_areOutsideTheFolderThatBuildsClean() {
        assertThat(parse("run", "--", "true").test().results()).hasToString("jepsen-results");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"exit 7", "A=1 b", "cd a && ./b", "if a; then b; fi", "f  () { a; }; f", "env ./later", "$A"})
    void check_thatMayWorkAfterTheRun_isAccepted(String check) {
        assertThat(parse("run", "--check", check, "--", "true").check()).isEqualTo(check);
    }

    private static ProgramOptions parse(String... words) {
        Object command = new CommandLine(new JepsenCommand())
                .parseArgs(words)
                .subcommand()
                .commandSpec()
                .userObject();
        return ((RunCommand) command).options();
    }
}
