package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.PatchCompiler;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.nemesis.Nemesis;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects faults while a Go program sends the traffic of etcd's robustness tests, and lets etcd's model judge it. Only
 * {@code .ci/suites} runs this class, after it has built that program; the name keeps Maven from finding it otherwise.
 */
@Tag("full")
@Timeout(900)
final class RobustnessRuns {
    private static final Path RESULTS = Path.of("target", "jepsen");
    private static final String JUDGE = System.getProperty("robustness.judge", "");
    private static final int FIRST_RUN = Integer.getInteger("robustness.first", 0);
    private static final int RUNS = Integer.getInteger("robustness.runs", 1);
    private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("robustness.seconds", 30));

    private static final List<String> TRAFFIC =
            List.of("kubernetes", "put-delete-lease", "put", "kubernetes-create-delete", "delete");

    /** The model must see every change, so no fault here writes a key or compacts. */
    private static final List<String> FAULTS = List.of(
            "kill-leader,partition-leader,pause-leader,leader-moves",
            "partition,reset",
            "kill,restart",
            "pause,link,away-follower");

    @TempDir
    Path temp;

    static IntStream runs() {
        return IntStream.range(FIRST_RUN, FIRST_RUN + RUNS);
    }

    /** Ten runs have each kind of traffic with and without TLS. A run's number is also its seed. */
    @ParameterizedTest
    @MethodSource("runs")
    void lockstep_underFaults_isValid(int run) throws IOException {
        ServerKind plain = LockstepServer.byLauncher(Path.of(System.getProperty("robustness.launcher", "")), List.of());
        ServerKind server = run % 2 == 0 ? new MutualTlsServer(plain, temp) : plain;
        String faults = FAULTS.get(run / 2 % FAULTS.size());

        assertThat(verdict(options(TRAFFIC.get(run % TRAFFIC.size()), faults, run, server)))
                .startsWith("VALID");
    }

    @ParameterizedTest
    @CsvSource({
        "mutants/02-everybody-reads-alone, linearization",
        "mutants/09-watch-begins-one-late, watch",
        "../kvnode/src/test/mutations/watch/d-prompt-progress-overtakes-an-event, watch"
    })
    void plantedBug_isFound(String bug, String checker) throws IOException {
        String plain = LockstepServer.classPath();
        Path jar = PatchCompiler.jar(Path.of(bug + ".patch").toAbsolutePath(), temp, plain);
        ServerKind server = LockstepServer.onClassPath(jar + File.pathSeparator + plain, List.of(), List.of());

        assertThat(verdict(options("kubernetes", "partition-leader", 1, server)))
                .startsWith("INVALID")
                .contains(checker + ": Failure");
    }

    private static TestOptions options(String traffic, String faults, long seed, ServerKind server) {
        ServerKind notifying = server.with(List.of("--watch-progress-notify-interval=100ms"));
        return new TestOptions(
                traffic,
                FaultKind.parse(faults),
                TIME,
                seed,
                3,
                Integer.MAX_VALUE,
                ClientLibrary.STUBS,
                notifying,
                false,
                RESULTS);
    }

    private static String verdict(TestOptions options) throws IOException {
        MachineRequirements.require(!JUDGE.isEmpty(), "no judge: run this class with \".ci/suites robustness\"");
        Path folder = RunSteps.prepare(options);
        try (Cluster cluster = RunSteps.startCluster(options, folder)) {
            Process judge = startJudge(options, cluster, folder);
            try (BufferedReader output = judge.inputReader(StandardCharsets.UTF_8)) {
                assertThat(output.readLine()).as("the judge's first line").isEqualTo("ready for faults");
                long began = System.nanoTime();
                List<FaultRecord> faults = injectFaults(options, cluster);
                long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
                judge.getOutputStream().close();
                String verdict = output.lines().collect(Collectors.joining(" "));
                System.out.printf("%s: %d faults in %d s; %s%n", options.title(), faults.size(), seconds, verdict);
                assertThat(ServerLogChecker.check(cluster.logs(), cluster.unexpectedEvents())
                                .problems())
                        .isEmpty();
                return verdict + "; the logs are in " + folder;
            } finally {
                judge.destroyForcibly().onExit().join();
            }
        }
    }

    private static Process startJudge(TestOptions options, Cluster cluster, Path folder) throws IOException {
        String endpoints = String.join(",", cluster.urls());
        List<String> command =
                new ArrayList<>(List.of(JUDGE, "--traffic=" + options.workload(), "--results=" + folder));
        if (options.server() instanceof MutualTlsServer tls) {
            endpoints = MutualTlsServer.secured(endpoints);
            command.addAll(tls.clientFlags());
        }
        command.add("--endpoints=" + endpoints);
        return new ProcessBuilder(command)
                .redirectError(folder.resolve("judge.log").toFile())
                .start();
    }

    private static List<FaultRecord> injectFaults(TestOptions options, Cluster cluster) throws IOException {
        List<FaultRecord> faults = new ArrayList<>();
        new Nemesis(cluster, options.schedule(), faults::add, since -> true).run(System.nanoTime());
        assertThat(RunSteps.heal(cluster, true)).isEmpty();
        assertThat(AvailabilityChecker.check(faults).problems()).isEmpty();
        assertThat(faults)
                .hasSameSizeAs(options.schedule().steps())
                .isNotEmpty()
                .allMatch(FaultRecord::effective);
        return faults;
    }
}
