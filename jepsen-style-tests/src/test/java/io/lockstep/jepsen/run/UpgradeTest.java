package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A cluster of the latest release is upgraded member by member under load, goes back, and is upgraded again, for good. Every operation is judged
 * as under faults, and members of both versions must hold the same at each step. After each step the leader is killed.
 */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
@Timeout(900)
final class UpgradeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> JVM_FLAGS =
            List.of("-D" + Release.NEWEST_KEY_PROPERTY + "=" + Release.NEWEST_KEY);
    private static final String NOT_YET = "needs newer software on every member";
    private static final long QUIET_MILLIS = 300;

    /** Which version each member ran, from a moment on. */
    private final Map<Long, String> stages = new LinkedHashMap<>();

    private final String[] versions = new String[3];

    @Test
    void latestRelease_upgradedUnderLoadAndBackAndAgain_keepsItsPromises() throws IOException {
        Release release = Release.LATEST;
        Arrays.fill(versions, release.version);
        ServerKind released = release.server(JVM_FLAGS);
        MachineRequirements.require(MachineCapability.HOSTS);
        ServerKind today = LockstepServer.onClassPath(LockstepServer.classPath(), JVM_FLAGS, List.of());
        TestOptions options = new TestOptions(
                System.getProperty("upgrade.workload", "append"),
                List.of(),
                Duration.ofSeconds(1),
                1,
                versions.length,
                100,
                ClientLibrary.STUBS,
                released,
                false,
                Path.of("target", "jepsen"));
        RunResult runResult = TestRun.run(
                options,
                cluster -> {
                    useNewest(cluster, 1);
                    note(cluster);
                    cluster.nodes().forEach(node -> change(cluster, node, "today", today));
                    cluster.nodes().forEach(node -> change(cluster, node, release.version, released));
                    for (int node : cluster.nodes()) {
                        change(cluster, node, "today", today);
                        if (Release.HAS_NEWER_LEVEL && node < cluster.size()) {
                            assertThatThrownBy(() -> useNewest(cluster, node)).hasMessageContaining(NOT_YET);
                        }
                    }
                    useNewest(cluster, 1);
                    if (Release.HAS_NEWER_LEVEL) {
                        refusesToGoBack(cluster, released, today);
                    } else {
                        change(cluster, 1, release.version, released);
                    }
                },
                System.out::println);
        System.out.println(table(stages, runResult.history()) + TextReport.of(runResult));
        assertThat(runResult.verdict()).as(TextReport.of(runResult)).isEqualTo(Verdict.VALID);
    }

    private static void useNewest(Cluster cluster, int node) {
        try (KvClient client = KvClient.builder()
                .endpoints(cluster.clientTarget(node))
                .numberedWrites(false)
                .build()) {
            client.keys().async().delete(Release.NEWEST_KEY).join();
        }
    }

    private void change(Cluster cluster, int node, String version, ServerKind server) {
        assertThat(cluster.stop(List.of(node)).messages()).isEmpty();
        cluster.setServer(node, server);
        start(cluster, node);
        versions[node - 1] = version;
        note(cluster);
        int leader = Wait.poll(TIMEOUT, 50, cluster.health()::leader, Optional::isPresent)
                .orElseThrow();
        assertThat(cluster.kill(List.of(leader)).messages()).isEmpty();
        assertThat(cluster.health().awaitAnyWrite(TIMEOUT))
                .as("a new leader among " + Arrays.toString(versions))
                .isTrue();
        start(cluster, leader);
        note(cluster);
    }

    private static void start(Cluster cluster, int node) {
        try {
            assertThat(cluster.start(List.of(node)).messages()).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(cluster.health().awaitWrites(TIMEOUT).messages()).isEmpty();
    }

    /** All members must hold the same at the newest revision that each of them has. */
    private void note(Cluster cluster) {
        Wait.millis(QUIET_MILLIS);
        long revision = cluster.nodes().stream()
                .mapToLong(node -> revision(cluster, node))
                .min()
                .orElseThrow();
        Set<Long> hashes = cluster.nodes().stream()
                .map(node -> hash(cluster, node, revision))
                .collect(Collectors.toSet());
        assertThat(hashes).as("of " + Arrays.toString(versions)).hasSize(1);
        stages.put(System.nanoTime(), String.join(" ", versions));
    }

    /** On a busy machine a node may not answer at once. */
    private static long revision(Cluster cluster, int node) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Optional<NodeStatus> status = cluster.health().status(node);
        while (status.isEmpty() && System.nanoTime() - deadline < 0) {
            status = cluster.health().status(node);
        }
        return status.orElseThrow().revision();
    }

    private static long hash(Cluster cluster, int node, long revision) {
        try (NodeClient client = NodeClient.of(cluster, node)) {
            return client.hash(revision);
        }
    }

    private void refusesToGoBack(Cluster cluster, ServerKind released, ServerKind today) {
        int node = 1;
        assertThat(cluster.stop(List.of(node)).messages()).isEmpty();
        cluster.setServer(node, released);
        try {
            cluster.start(List.of(node));
            cluster.allowExit(List.of(node));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (cluster.isAlive(node) && System.nanoTime() - deadline < 0) {
                Wait.millis(50);
            }
            assertThat(cluster.isAlive(node)).isFalse();
            List<String> lines = Files.readAllLines(cluster.log(node), StandardCharsets.ISO_8859_1);
            assertThat(lines.get(lines.size() - 1)).contains(Release.REFUSAL);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.setServer(node, today);
        start(cluster, node);
        note(cluster);
    }

    /** How operations ended while members ran which versions. */
    static String table(Map<Long, String> stages, List<Operation> history) {
        StringBuilder out =
                new StringBuilder(String.format("%n%-28s %6s %7s %8s%n", "members run", "ok", "failed", "unknown"));
        List<Long> since = List.copyOf(stages.keySet());
        for (int i = 0; i < since.size(); i++) {
            long from = since.get(i);
            long until = i + 1 < since.size() ? since.get(i + 1) : Long.MAX_VALUE;
            List<Outcome> ended = history.stream()
                    .filter(operation -> operation.returnedNanos() >= from && operation.returnedNanos() < until)
                    .map(Operation::outcome)
                    .toList();
            out.append(String.format(
                    "%-28s %6d %7d %8d%n",
                    stages.get(from),
                    count(ended, Outcome.OK),
                    count(ended, Outcome.FAIL),
                    count(ended, Outcome.UNKNOWN)));
        }
        return out.toString();
    }

    private static long count(List<Outcome> ended, Outcome outcome) {
        return ended.stream().filter(outcome::equals).count();
    }
}
