package io.lockstep.node;

import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.Ack;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.Ports;
import io.lockstep.node.config.Recovery;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.config.Upkeep;
import io.lockstep.proto.host.PortProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes in this process, on real ports. */
@Tag("full")
class KvNodeTest {
    private static final FatalHandler NO_FATAL = (what, cause) -> fail(what, cause);

    @TempDir
    Path dir;

    private static HostPort local(int port) {
        return new HostPort("127.0.0.1", port, false);
    }

    /** Returns a claimed port on the IPv6 loopback address, or on IPv4's if the machine has none. */
    private static HostPort localByIpv6() {
        int port = TestPortAllocator.take();
        try {
            PortProbe.requireFree(new InetSocketAddress("::1", port));
            return new HostPort("::1", port, false);
        } catch (IOException noIpv6) {
            return local(port);
        }
    }

    private NodeConfig config(String name, Map<String, HostPort> cluster) throws IOException {
        HostPort client = local(TestPortAllocator.take());
        return new NodeConfig(
                name,
                dir.resolve(name),
                List.of(client),
                List.of(client),
                cluster.get(name),
                cluster.get(name),
                cluster,
                true,
                "token",
                Duration.ofMillis(100),
                Duration.ofMillis(1000),
                0.01,
                NodeLimits.DEFAULT,
                Upkeep.DEFAULT,
                AuthSettings.DEFAULT,
                Optional.empty(),
                Optional.empty(),
                SiteAccess.NONE,
                Recovery.NONE,
                Ports.DEFAULT);
    }

    private static void put(KvNode node, String key, String value) {
        call(node, kv -> kv.put(putRequest(key, value)));
    }

    private static ResponseHeader putOnAll(KvNode node, String key, String value) {
        return call(
                node,
                kv -> kv.put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8(value))
                                .setAck(Ack.ACK_ALL)
                                .build())
                        .getHeader());
    }

    private static String staleGet(KvNode node, String key) {
        return call(
                node,
                kv -> kv.range(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setSerializable(true)
                                .build())
                        .getKvs(0)
                        .getValue()
                        .toStringUtf8());
    }

    private static String get(KvNode node, String key) {
        return call(node, kv -> kv.range(getRequest(key)).getKvs(0).getValue().toStringUtf8());
    }

    /** How a read that may lag by ten seconds was served, on a node that has had time to prove something. */
    private static ReadPath boundedRead(KvNode node, String key) {
        ResponseHeader header = call(
                node,
                kv -> kv.range(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setMaxStalenessMillis(10_000)
                                .build())
                        .getHeader());
        assertThat(header.getStalenessMillis()).isBetween(0L, 10_000L);
        return header.getServed();
    }

    private static <T> T call(KvNode node, Function<KVGrpc.KVBlockingStub, T> call) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        node.clientAddresses().get(0))
                .usePlaintext()
                .build();
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (true) {
                try {
                    return call.apply(KVGrpc.newBlockingStub(channel).withDeadlineAfter(8, TimeUnit.SECONDS));
                } catch (StatusRuntimeException e) {
                    // A founding cluster has no leader at first.
                    if (System.nanoTime() - deadline > 0
                            || !"etcdserver: no leader".equals(e.getStatus().getDescription())) {
                        throw e;
                    }
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void close_andStartAgain_keepsWhatWasPut() throws Exception {
        NodeConfig config = config("a", Map.of("a", local(TestPortAllocator.take())));
        try (KvNode node = KvNode.start(config, NO_FATAL)) {
            put(node, "k", "v");
            assertThat(node.isLeader()).isTrue();
            assertThat(Files.getPosixFilePermissions(config.dataDirectory()))
                    .as("nobody else reads it")
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
        try (KvNode node = KvNode.start(config, NO_FATAL)) {
            assertThat(get(node, "k")).isEqualTo("v");
        }
    }

    @Test
    void start_dataDirectoryInUse_isRefusedAndNamesTheHolder() throws Exception {
        NodeConfig config = config("a", Map.of("a", local(TestPortAllocator.take())));
        try (KvNode node = KvNode.start(config, NO_FATAL)) {
            assertThatThrownBy(() -> KvNode.start(config, NO_FATAL))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(
                            "is in use by process " + ProcessHandle.current().pid());
            put(node, "k", "v");
        }
    }

    @Test
    void start_underAnotherName_isTheSameMember() throws Exception {
        NodeConfig config = config("a", Map.of("a", local(TestPortAllocator.take())));
        long memberId;
        try (KvNode node = KvNode.start(config, NO_FATAL)) {
            put(node, "k", "v");
            memberId = node.memberId();
        }
        NodeConfig other = new NodeConfig(
                "b",
                config.dataDirectory(),
                config.listenClientUrls(),
                config.advertiseClientUrls(),
                config.listenPeerUrl(),
                config.advertisePeerUrl(),
                Map.of("b", config.advertisePeerUrl()),
                true,
                "token",
                config.heartbeatInterval(),
                config.electionTimeout(),
                config.maxClockDrift(),
                config.limits(),
                config.upkeep(),
                config.auth(),
                Optional.empty(),
                Optional.empty(),
                SiteAccess.NONE,
                Recovery.NONE,
                Ports.DEFAULT);
        try (KvNode node = KvNode.start(other, NO_FATAL)) {
            assertThat(node.memberId()).isEqualTo(memberId);
            assertThat(get(node, "k")).isEqualTo("v");
        }
    }

    @Test
    void threeNodesByIpv6_oneClosedAndBack_goOnAndAnswerOnEveryNode() throws Exception {
        Map<String, HostPort> cluster = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            cluster.put(name, localByIpv6());
        }
        List<KvNode> nodes = new ArrayList<>();
        try {
            for (String name : cluster.keySet()) {
                nodes.add(KvNode.start(config(name, cluster), NO_FATAL));
            }
            put(nodes.get(0), "k", "1");
            for (KvNode node : nodes) {
                assertThat(get(node, "k")).isEqualTo("1");
            }
            for (KvNode node : nodes) {
                await().untilAsserted(() -> assertThat(boundedRead(node, "k")).isEqualTo(ReadPath.READ_PATH_BOUNDED));
            }
            assertThat(putOnAll(nodes.get(1), "k", "all").getAckMissingList()).isEmpty();
            for (KvNode node : nodes) {
                assertThat(staleGet(node, "k")).isEqualTo("all");
            }
            KvNode leader = await().until(
                            () -> nodes.stream().filter(KvNode::isLeader).findFirst(), Optional::isPresent)
                    .orElseThrow();
            String name = List.copyOf(cluster.keySet()).get(nodes.indexOf(leader));
            leader.close();
            nodes.remove(leader);
            put(nodes.get(0), "k", "2");
            assertThat(get(nodes.get(1), "k")).isEqualTo("2");
            assertThat(putOnAll(nodes.get(0), "k", "3").getAckMissingList()).containsExactly(leader.memberId());
            nodes.add(KvNode.start(config(name, cluster), NO_FATAL));
            assertThat(get(nodes.get(2), "k")).isEqualTo("3");
        } finally {
            nodes.forEach(KvNode::close);
        }
    }
}
