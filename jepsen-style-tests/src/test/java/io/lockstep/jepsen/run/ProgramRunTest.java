package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.process.ChildJvmCommand;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.process.ThreadPerTaskExecutor;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.EtcdServer;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.JepsenCommand;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real programs. Where no node is hit, a cluster of one saves CPU time. */
@Tag("full")
@Timeout(600)
final class ProgramRunTest {
    static final String EXAMPLES = "../kvclient/examples/src/main/standalone/";
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** Appends the id of the shell and that of a daemon to the file {@code $0}. */
    private static final String DAEMON = "echo $$ >> \"$0\"; (env -i setsid sleep 600 & echo $! >> \"$0\"); ";

    @TempDir
    Path folder;

    static TestOptions options(Path results, String faults, int seconds, int nodes) {
        return new TestOptions(
                "program",
                FaultKind.parse(faults),
                Duration.ofSeconds(seconds),
                1,
                nodes,
                1,
                ClientLibrary.STUBS,
                LockstepServer.onClassPath(List.of()),
                false,
                results,
                true);
    }

    @Test
    void twoRunsAtOnce_oneEndsAtOnceAndOneNever_areUnknownAndInvalidAndLeaveNoProcess() throws IOException {
        CompletableFuture<RunResult> other = CompletableFuture.supplyAsync(
                () -> run(new ProgramOptions(options(folder, "copies", 3, 1), withDaemon("sleep 600"), 1, null)),
                new ThreadPerTaskExecutor());
        String show = "echo $JEPSEN_COPY/$JEPSEN_COPIES $(pwd -P) $LOCKSTEP_ENDPOINTS $ETCDCTL_ENDPOINTS";
        RunResult quick = run(new ProgramOptions(options(folder, "copies", 600, 1), withDaemon(show), 2, "false"));
        RunResult hung = other.join();

        assertThat(quick.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(TextReport.conclusion(quick)).contains("never connected");
        assertThat(quick.folder().resolve("copy-2.log"))
                .content()
                .contains("2/2 " + Path.of("").toRealPath())
                .containsPattern("(http://\\S+) \\1\n");
        assertThat(hung.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(TextReport.conclusion(hung)).contains("copy 1 did not end within --time");
        assertThat(pids()).hasSize(6).noneMatch(ProgramRunTest::runs);
    }

    @Test
    void program_thatTurnsOnAuthenticationAndFails_isUnknownWithTheReason() {
        String script = "for step in 'user add root:pw' 'user grant-role root root' 'auth enable'; do"
                + " etcdctl --dial-timeout 60s --command-timeout 60s $step; done; exit 3";
        List<String> command = List.of("env", pathWithEtcdctl(), "sh", "-c", script);

        RunResult runResult = run(new ProgramOptions(options(folder, "copies", 300, 1), command, 1, "false"));

        assertThat(runResult.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(TextReport.conclusion(runResult)).contains("exited with 3", "turned on authentication");
    }

    @Test
    void program_thatCannotStart_isUnknownWithItsLastLinesAndIsNotChecked() {
        List<String> command = List.of("sh", "-c", "no-such-tool put a 1");

        RunResult runResult = run(new ProgramOptions(options(folder, "copies", 300, 1), command, 1, "false"));

        assertThat(runResult.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(TextReport.conclusion(runResult)).contains("127 before its first request", "no-such-tool");
    }

    @Test
    void service_killedAfterAWrite_isRestartedAndStoppedAndLeavesNoProcess() throws IOException {
        List<String> command = new ArrayList<>(List.of("env", pathWithEtcdctl()));
        command.addAll(withDaemon(
                "trap 'echo stopping; exit 0' TERM; echo started; while :; do etcdctl put a 1; sleep 0.5; done"));

        RunResult runResult =
                run(new ProgramOptions(options(folder, "kill-copy", 300, 1), command, 1, null, Duration.ofSeconds(6)));

        assertThat(runResult.verdict()).as(TextReport.conclusion(runResult)).isEqualTo(Verdict.VALID);
        assertThat(runResult.folder().resolve("copy-1.log"))
                .content()
                .containsSubsequence("started", "started", "stopping");
        assertThat(pids()).noneMatch(ProgramRunTest::runs);
    }

    @Test
    void javaExample_compiles() {
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), EXAMPLES + "Counter.java"))
                .isZero();
    }

    @Test
    void pause_ofAHolder_outlastsItsLeaseSoThatTheOtherCopyTakesOver() {
        // The holder keeps the lock until the other copy has it too, which only a fault of the holder can bring about.
        String held =
                "touch \"$0/holder$JEPSEN_COPY\"; until [ -e \"$0/holder1\" ] && [ -e \"$0/holder2\" ]; do sleep 0.1; done";
        String worker =
                "until [ -e \"$0/holder$JEPSEN_COPY\" ]; do etcdctl lock --ttl 4 ink -- sh -c \"$1\" \"$0\"; done; true";
        List<String> command = List.of("env", pathWithEtcdctl(), "sh", "-c", worker, folder.toString(), held);

        RunResult runResult =
                run(new ProgramOptions(options(folder, "pause-copy", 120, 1), command, 2, "echo broken; exit 7"));

        assertThat(runResult.faults()).anyMatch(fault -> fault.detail().endsWith("lost ink (longest TTL 4 s)"));
        assertThat(runResult.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(TextReport.conclusion(runResult))
                .containsSubsequence("2 of 2 exited with 0", "check exited with 7", "broken");
        assertThat(runResult.folder().resolve("report.txt")).content().containsPattern("leases expired: [1-9]");
    }

    @ParameterizedTest
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @CsvSource({
        "counter.sh,naive,INVALID",
        "counter.sh,fenced,VALID",
        "Counter.java,naive,INVALID",
        "Counter.java,fenced,VALID"
    })
    void example_underTheDefaultFaults_losesUpdatesUnlessFenced(String file, String version, Verdict verdict) {
        List<String> runner = file.endsWith(".sh")
                ? List.of("env", pathWithEtcdctl(), "sh")
                : ChildJvmCommand.command("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"));
        String program = runner.stream().map(ShellQuoting::of).collect(Collectors.joining(" ")) + " " + EXAMPLES + file;

        RunResult runResult = run(new ProgramOptions(
                options(folder, FaultKind.format(ProgramOptions.defaultFaults(true, false)), 300, 3),
                List.of("sh", "-c", program + " " + version),
                3,
                program + " check"));

        assertThat(runResult.verdict()).as(TextReport.conclusion(runResult)).isEqualTo(verdict);
        assertThat(runResult.folder().resolve("check.log"))
                .content()
                .containsPattern(verdict == Verdict.VALID ? ": 0 lost" : ": [1-9]\\d* lost");
    }

    @ParameterizedTest
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ValueSource(booleans = {false, true})
    void run_terminatedOrKilledWhileACopyIsPaused_leavesNoProcess(boolean killed) throws Exception {
        List<String> command = new ArrayList<>(ChildJvmCommand.command(
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                JepsenCommand.class.getName(),
                "run",
                "-n",
                "pause-copy",
                "--results=" + folder,
                "--",
                "env",
                pathWithEtcdctl()));
        command.addAll(withDaemon("etcdctl lock --ttl 60 ink; sleep 600"));
        ServerProcess test = ServerProcess.start(new ProcessBuilder(command), folder.resolve("output"));
        List<Long> processes = new ArrayList<>();
        try {
            assertThat(test.awaitReady(
                            () -> pids().size() == 2
                                    && Files.readString(Path.of("/proc/" + pids().get(1), "stat"))
                                            .contains(") T "),
                            TIMEOUT))
                    .isTrue();
            processes.addAll(test.pids());
            processes.addAll(pids());
            assertThat(killed ? test.kill() : test.stop(TIMEOUT)).isTrue();
        } finally {
            test.stop(TIMEOUT);
        }

        assertThat(Wait.until(TIMEOUT, 50, () -> processes.stream().noneMatch(ProgramRunTest::runs)))
                .isTrue();
        assertThat(test.logTail()).doesNotContain("verdict:");
    }

    static String pathWithEtcdctl() {
        Optional<Path> etcd = EtcdServer.find().filter(file -> Files.exists(file.resolveSibling("etcdctl")));
        MachineRequirements.require(etcd.isPresent(), "no etcdctl next to etcd (ETCD_BIN, PATH)");
        return "PATH=" + etcd.orElseThrow().getParent() + ":" + System.getenv("PATH");
    }

    private List<String> withDaemon(String script) {
        return List.of("sh", "-c", DAEMON + script, folder.resolve("pids").toString());
    }

    private List<Long> pids() throws IOException {
        Path file = folder.resolve("pids");
        return Files.exists(file)
                ? Files.readAllLines(file).stream().map(Long::valueOf).toList()
                : List.of();
    }

    private static boolean runs(long pid) {
        return Files.exists(Path.of("/proc/" + pid, "exe"));
    }

    static RunResult run(ProgramOptions options) {
        try {
            return ProgramRun.run(options, System.out::println);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
