package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.proto.host.GrpcChannelBuilders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Docker Compose names its containers like app_etcd_1. */
@Tag("full")
@Tag("tls")
class UnderscoreHostsTest {
    @ParameterizedTest
    @ValueSource(strings = {"app_etcd_1", "a__b", "a::b"})
    void host_asJRaftNamesIt_isReadBack(String host) {
        PeerAddress address = new PeerAddress(host, 2380, 1);
        assertThat(PeerIds.address(PeerIds.of(address))).isEqualTo(address);
    }

    /** Only a JVM of its own can have a hosts file of its own. */
    @Test
    void members_withUnderscoresAndTls_joinAndReplicate(@TempDir Path folder) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost app_etcd_1 app_etcd_2\n");
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx512m",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-Djava.io.tmpdir=" + folder,
                        "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Cluster.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            process.waitFor(5, TimeUnit.MINUTES);
            assertThat(Files.readString(log)).contains("the second member has 30 keys");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The second member joins after the log was cut, so it needs a snapshot too. */
    static final class Cluster {
        private Cluster() {}

        public static void main(String[] arguments) {
            Path folder = Path.of(arguments[0]);
            try (NamedNodes nodes = new NamedNodes(folder)) {
                run(nodes, folder);
            } catch (Exception | AssertionError e) {
                LoggerFactory.getLogger(Cluster.class).error("the cluster does not work", e);
            }
            System.exit(0);
        }

        private static void run(NamedNodes nodes, Path folder) throws Exception {
            TestCa ca = new TestCa("ca");
            String first = nodes.url("n1").replace("http://127.0.0.1", "https://app_etcd_1");
            String second = nodes.url("n2").replace("http://127.0.0.1", "https://app_etcd_2");
            KvNode founder = nodes.start(member(folder, ca, 1).memberOf("n1", Map.of("n1", first), "t"));
            ManagedChannel client = GrpcChannelBuilders.to(
                            "app_etcd_1", founder.clientAddresses().get(0).getPort(), NettyChannelBuilder::forAddress)
                    .usePlaintext()
                    .build();
            for (int i = 0; i < 30; i++) {
                String key = "key" + i;
                NamedNodes.served(() -> KVGrpc.newBlockingStub(client)
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .put(NamedNodes.put(key)));
            }
            NamedNodes.served(() -> nodes.members("n1").size() == 2
                    || nodes.cluster("n1")
                            .memberAdd(MemberAddRequest.newBuilder()
                                    .addPeerURLs(second)
                                    .build())
                            .hasMember());
            nodes.start(member(folder, ca, 2)
                    .memberOf("n2", Map.of("n1", first, "n2", second), "t")
                    .joining());
            System.out.println("the second member has " + nodes.keys("n2").size() + " keys");
        }

        private static EmbeddedConfig member(Path folder, TestCa ca, int number) throws Exception {
            Path certificate = folder.resolve(number + ".pem");
            Path key = folder.resolve(number + ".key");
            ca.issue("n" + number, "app_etcd_" + number).writeTo(certificate, key);
            return NodeConfig.embedded(folder.resolve("n" + number))
                    .limits(new NodeLimits(
                            1 << 20, 128, 100, 10, 1 << 20, 0, Duration.ofMinutes(10), 1, Duration.ZERO, Duration.ZERO))
                    .peerTls(new TlsFiles(certificate, key, Optional.of(ca.writeTo(folder.resolve(number + ".ca")))));
        }
    }
}
