package io.lockstep.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.server.ServerKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ComparisonTest {
    /** JVM options for nodes that run for only a few seconds. */
    private static final List<String> JAVA_OPTIONS =
            List.of("@" + Path.of("src/test/conf/node.jvm").toAbsolutePath());

    @TempDir
    Path folder;

    @Test
    void pairs_ofTwoNullServers_measureBothAndLeaveNothing() throws Exception {
        LoadSpec load = new LoadSpec(WorkloadMix.GET, 2, 0, 0, 1, new LoadSpec.KeySpec(100, false, 16), 1);
        List<String> progress = new ArrayList<>();
        Comparison comparison = new Comparison(List.of(load), 1, false, folder, progress::add);
        Comparison.Result result = comparison.pairs(2, new SystemUnderTest.Null(), new SystemUnderTest.Null());
        List<Comparison.Pair> pairs = result.warm();
        assertThat(pairs).hasSize(2);
        assertThat(result.warmUps()).hasSize(2).allMatch(warmUp -> warmUp.compilerCores() > 0 || warmUp.rested());
        for (Comparison.Run run : List.of(
                result.cold().subject(),
                result.cold().peer(),
                pairs.get(0).subject(),
                pairs.get(0).peer(),
                pairs.get(1).subject(),
                pairs.get(1).peer())) {
            assertThat(run.system()).isEqualTo("null");
            assertThat(run.measured()).singleElement().satisfies(measured -> {
                assertThat(measured.load().operations()).isPositive();
                assertThat(measured.load().errors()).isEmpty();
                assertThat(measured.serverResidentMiB()).isPositive();
            });
        }
        assertThat(progress).hasSize(9);
        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void run_ofLoadsWithTheirOwnClients_usesTheClustersTls() throws Exception {
        LoadSpec.KeySpec keys = new LoadSpec.KeySpec(250, false, 16);
        List<LoadSpec> loads = Stream.of(WorkloadMix.WATCHED_PUT, WorkloadMix.JAVA_PUT)
                .map(mix -> new LoadSpec(mix, 2, 0, 0, 2, keys, 1))
                .toList();
        Comparison.Run run;
        try (MutualTls tls = new MutualTls(folder)) {
            run = new Comparison(loads, 0, false, folder, line -> {})
                    .run(new DeployedSystem(SystemUnderTest.named("lockstep", JAVA_OPTIONS), tls, 0));
        }
        assertThat(run.measured()).hasSize(2).allSatisfy(measured -> {
            assertThat(measured.load().operations()).isPositive();
            assertThat(measured.load().errors()).isEmpty();
        });
    }

    @Test
    void pairs_ofWrites_countTheCpuTimeAndTheBytesOfEachCall() throws Exception {
        LoadSpec load = new LoadSpec(WorkloadMix.TXN_SPREAD, 2, 0, 0, 1, new LoadSpec.KeySpec(500, false, 256), 1);
        Comparison.Pair pair = new Comparison(List.of(load), 0, false, folder, line -> {})
                .pairs(1, SystemUnderTest.named("lockstep", JAVA_OPTIONS), new SystemUnderTest.Null())
                .warm()
                .get(0);
        assertThat(pair.subject().measured()).singleElement().satisfies(measured -> {
            assertThat(measured.load().errors()).isEmpty();
            assertThat(measured.serverCpuMicrosPerCall()).isPositive();
            assertThat(measured.writtenBytesPerCall()).as("in three logs").isGreaterThan(3 * 100 * 256);
        });
    }

    @Test
    void leader_asTheLoadsConnectionsFindIt_isThatOfTheHarness() throws Exception {
        SystemUnderTest system = SystemUnderTest.named("lockstep", JAVA_OPTIONS);
        try (LoopbackCluster cluster = LoopbackCluster.start(system, folder)) {
            assertThat(system.leaderOf(cluster)).isEqualTo(cluster.leader());
        }
    }

    @Test
    void usage_ofAClusterThatLostAMember_saysSo() throws Exception {
        try (LoopbackCluster cluster = LoopbackCluster.start(new SystemUnderTest.Null(), folder)) {
            assertThat(cluster.usage().residentMiB()).isPositive();
            cluster.kill(0);
            assertThatThrownBy(cluster::usage)
                    .isInstanceOf(LoopbackCluster.Failure.class)
                    .hasMessageStartingWith("member n1 of null has ended with 137; its log ends with:");
        }
    }

    @Test
    void lockstepWithOptions_hasThemLast_andAnotherName() {
        SystemUnderTest other = SystemUnderTest.named("lockstep=-Xmx1g -cp other.jar", List.of("-Xmx2g"));
        assertThat(other.label()).isEqualTo("lockstep*");
        assertThat(((SystemUnderTest.Lockstep) other).javaOptions())
                .containsExactly("-Xmx2g", "-Xmx1g", "-cp", "other.jar");
    }

    /**
     * The patches in {@code bench/ceilings} are only measured manually. This checks that one still applies and serves.
     */
    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void run_ofAServerWithAnIdleState_acknowledgesPutsAndKeepsNone() throws Exception {
        Path patch = Path.of("").toAbsolutePath().resolve("ceilings/idle-state.patch");
        SystemUnderTest idle = SystemUnderTest.named("patched=" + patch, JAVA_OPTIONS);
        assertThat(idle.label()).isEqualTo("idle-state");
        ByteString key = ByteString.copyFromUtf8("k");
        try (LoopbackCluster cluster = LoopbackCluster.start(idle, folder);
                GrpcConnections connections = new GrpcConnections(new LoadSpec.Target(cluster.endpoints(), 3))) {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connections.channel(0));
            kv.put(PutRequest.newBuilder().setKey(key).build());
            assertThat(kv.range(RangeRequest.newBuilder().setKey(key).build()).getKvsList())
                    .isEmpty();
        }
    }

    @Test
    void installed_startsTheLauncherOfItsFolder() throws Exception {
        assertThatThrownBy(() -> SystemUnderTest.named("installed=" + folder, JAVA_OPTIONS))
                .hasMessage(folder + " has no bin/kv: name the folder of an unpacked tarball");
        Path launcher =
                Files.createFile(Files.createDirectory(folder.resolve("bin")).resolve("kv"));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        ServerKind.Address member = new ServerKind.Address("n1", "127.0.0.1", "127.0.0.1");

        assertThat(SystemUnderTest.named("installed=" + folder, JAVA_OPTIONS)
                        .command(new ServerKind.Launch(member, List.of(member), "bench", folder, false)))
                .startsWith(launcher.toString(), "node", "--name", "n1");
        assertThat(SystemUnderTest.named("installed=" + folder + " -Xmx1g -Da=b", JAVA_OPTIONS)
                        .command(new ServerKind.Launch(member, List.of(member), "bench", folder, false)))
                .startsWith("env", "LOCKSTEP_JVM_OPTIONS=-Xmx1g -Da=b", launcher.toString(), "node");
    }

    @Test
    void system_thatDoesNotExist_isRefusedWithOneLine() {
        assertThatThrownBy(() -> SystemUnderTest.named("consul", List.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "unknown system consul: choose from lockstep, lockstep=OPTIONS, installed=FOLDER, patched=FILE, archiving, etcd, etcd=BINARY and null");
        assertThatThrownBy(() -> SystemUnderTest.named("etcd=/no/such/file", List.of()))
                .hasMessage("/no/such/file is not an executable file");
    }
}
