package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.process.ChildJvmCommand;
import io.lockstep.harness.process.ThreadPerTaskExecutor;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.proto.text.ShellQuoting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the manual's faulty programs and their corrected twins. {@link ProgramRunTest} has the lock without fencing. */
@Tag("full")
@Timeout(900)
final class ClassicMistakesTest {
    @TempDir
    Path folder;

    /** A cluster of one saves CPU time. */
    @Test
    void payment_whoseResponseIsLost_isMadeTwiceUnlessFixed() {
        assertOnlyNaiveFails(ProgramRunTest.options(folder, "lost-answer", 300, 1), "payments.sh", 1, 8);
    }

    @ParameterizedTest
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @CsvSource({
        "payments.sh, 1, 0",
        "bookings.sh, 1, 0",
        "leader.sh, 2, 0",
        "seats.sh, 1, 0",
        "transfers.sh, 1, 40",
        "watcher.sh, 1, 0",
        "queue.sh, 1, 40",
        "cache.sh, 2, 0",
        "unlock.sh, 2, 0",
        "Registry.java, 2, 40"
    })
    void mistake_underTheDefaultFaults_isFoundAndItsCorrectionPasses(String file, int copies, int seconds) {
        String faults = FaultKind.format(ProgramOptions.defaultFaults(copies > 1, seconds > 0));

        assertOnlyNaiveFails(ProgramRunTest.options(folder, faults, 300, 3), file, copies, seconds);
    }

    /** This watcher needs every change, so it could not survive a compaction. */
    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void watcher_withoutACache_keepsItsHistory() {
        String program = program("watcher.sh");

        RunResult run = ProgramRunTest.run(new ProgramOptions(
                ProgramRunTest.options(folder, "compact-unseen", 300, 1),
                List.of("sh", "-c", program + " fixed 80"),
                2,
                program + " check"));

        assertThat(run.verdict()).as(TextReport.conclusion(run)).isEqualTo(Verdict.VALID);
        assertThat(run.faults()).map(FaultRecord::kind).containsOnly(FaultKind.CUT_COPY);
    }

    private static String program(String file) {
        List<String> runner = file.endsWith(".sh")
                ? List.of("env", ProgramRunTest.pathWithEtcdctl(), "bash")
                : ChildJvmCommand.command("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"));
        String words = runner.stream().map(ShellQuoting::of).collect(Collectors.joining(" "));
        return "exec " + words + " " + ProgramRunTest.EXAMPLES + "mistakes/" + file;
    }

    private static void assertOnlyNaiveFails(TestOptions test, String file, int copies, int seconds) {
        String program = program(file);
        List<CompletableFuture<RunResult>> runs = Stream.of(" naive", " fixed")
                .map(version -> new ProgramOptions(
                        test,
                        List.of("sh", "-c", program + version),
                        copies,
                        program + " check",
                        Duration.ofSeconds(seconds)))
                .map(options ->
                        CompletableFuture.supplyAsync(() -> ProgramRunTest.run(options), new ThreadPerTaskExecutor()))
                .toList();
        RunResult naive = runs.get(0).join();
        RunResult fixed = runs.get(1).join();

        assertThat(TextReport.conclusion(naive)).contains("check exited with 1", "verdict: INVALID");
        assertThat(naive.folder().resolve("report.txt")).content().contains("The check names `");
        assertThat(fixed.verdict()).as(TextReport.conclusion(fixed)).isEqualTo(Verdict.VALID);
    }
}
