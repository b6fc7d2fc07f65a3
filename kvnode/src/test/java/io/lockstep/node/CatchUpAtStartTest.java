package io.lockstep.node;

import static io.lockstep.node.NamedNodes.TIMEOUT;
import static io.lockstep.node.NamedNodes.put;
import static io.lockstep.node.NamedNodes.served;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberPromoteRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Recovery;
import io.lockstep.node.config.TlsFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Timeout(300)
class CatchUpAtStartTest {
    @TempDir
    Path folder;

    @Test
    void restartedMember_hasTheWritesThatItMissed_andStillStartsWithoutAMajority() throws Exception {
        try (NamedNodes nodes = new NamedNodes(folder)) {
            nodes.found(Recovery.NONE, "a", "b", "c");
            served(() -> nodes.kv("c").put(put("before")));
            nodes.node("c").close();
            for (int i = 0; i < 200; i++) {
                served(() -> nodes.kv("a").put(put("busy")));
            }
            served(() -> nodes.kv("a").put(put("last")));

            assertThat(hasLastAtOnce(nodes, new StartupCatchUpWait(TIMEOUT, TIMEOUT)))
                    .isTrue();
            nodes.crash("a", "b");
            assertThat(hasLastAtOnce(nodes, StartupCatchUpWait.OF_A_PROCESS)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMember_answersOnlyProbes_untilItHasTheData(boolean asLearner) throws Exception {
        TestCa ca = new TestCa("ca");
        ca.issue("b").writeTo(folder.resolve("crt"), folder.resolve("key"));
        TlsFiles tls = new TlsFiles(folder.resolve("crt"), folder.resolve("key"), Optional.empty());
        TestClient client = new TestClient(ca, null);
        try (NamedNodes nodes = new NamedNodes(folder);
                Node node = joinWithoutData(
                        nodes,
                        asLearner,
                        nodes.settings("b", "a", "b")
                                .clientUrls("https://127.0.0.1:0")
                                .clientTls(tls))) {
            InetSocketAddress address = node.clientAddresses().get(0);
            assertThatThrownBy(() -> status(client.channel(address))).hasMessageStartingWith("UNAVAILABLE");
            assertThat(chosenProtocol(client, address)).isEqualTo("http/1.1");
            for (String path : List.of("/livez", "/metrics", "/health?serializable=true")) {
                assertThat(client.get(address, "TLSv1.3", path)).startsWith("HTTP/1.1 200");
            }
            for (String path : List.of("/readyz", "/site/leader", "/v3/kv/range")) {
                assertThat(client.get(address, "TLSv1.3", path))
                        .startsWith("HTTP/1.1 503")
                        .contains("the member is catching up");
            }

            nodes.node("a").faults().cutOff(Set.of());

            assertThat(served(() -> status(client.channel(address))).getHeader().getRevision())
                    .isEqualTo(2);
            assertThat(chosenProtocol(client, address)).isEqualTo("h2");
        }
    }

    /** kubeadm adds a learner, starts it, promotes it, and asks for its status. */
    @Test
    void newLearner_answersStatus_beforeAndAfterItsPromotion() throws Exception {
        try (NamedNodes nodes = new NamedNodes(folder);
                Node node = joinWithoutData(
                        nodes, true, nodes.settings("b", "a", "b").clientUrls("http://127.0.0.1:0"))) {
            var channels = NettyChannelBuilder.forAddress(node.clientAddresses().get(0))
                    .usePlaintext();
            nodes.node("a").faults().cutOff(Set.of());
            assertThat(served(() -> status(channels.build())).getIsLearner()).isTrue();

            served(() -> nodes.cluster("a")
                    .memberPromote(MemberPromoteRequest.newBuilder()
                            .setID(node.memberId())
                            .build()));

            await().atMost(TIMEOUT).until(() -> !status(channels.build()).getIsLearner());
        }
    }

    @Test
    void learner_hasTheDataWhenItsPortOpens_andServesItAfterARestartWithoutVoters() throws Exception {
        try (NamedNodes nodes = new NamedNodes(folder)) {
            nodes.found(Recovery.NONE, "a");
            nodes.put("a", "key");
            nodes.add("a", "b", true);
            NodeConfig config = nodes.settings("b", "a", "b")
                    .clientUrls("http://127.0.0.1:0")
                    .joining()
                    .build();
            try (Node node = Node.start(config, host(new StartupCatchUpWait(TIMEOUT, TIMEOUT)))) {
                assertThat(node.isCatchingUp()).isFalse();
                assertThat(staleCount(node.channel(), "key")).isOne();
            }
            nodes.crash("a");

            try (Node node = Node.start(config, host(new StartupCatchUpWait(TIMEOUT, Duration.ZERO)))) {
                ManagedChannel channel = NettyChannelBuilder.forAddress(
                                node.clientAddresses().get(0))
                        .usePlaintext()
                        .build();
                assertThat(staleCount(channel, "key")).isOne();
                assertThat(status(channel).getIsLearner()).isTrue();
            }
        }
    }

    /** An application can call its embedded node at once, and a founder can't know that the others have begun. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberWithoutData_thatTakesCalls_neverSaysThatAKeyIsMissing(boolean isFounder) throws Exception {
        try (NamedNodes nodes = new NamedNodes(folder)) {
            KvNode empty;
            if (isFounder) {
                empty = nodes.start(nodes.settings("b", "a", "b"));
            } else {
                addBehindAPartition(nodes, true);
                empty = nodes.start(nodes.settings("b", "a", "b").joining());
            }

            assertThatThrownBy(() -> staleCount(empty.channel(), "key"))
                    .hasMessage("UNAVAILABLE: etcdserver: no leader");
        }
    }

    @Test
    void newCluster_answersAStaleReadRightAfterItsStart() {
        try (KvNode node = KvNode.start(NodeConfig.embedded(folder).build())) {
            assertThat(staleCount(node.channel(), "key")).isZero();
        }
    }

    @Test
    void restoredMember_answersStaleReadsBeforeTheOthersHaveStarted() throws Exception {
        Path backup = folder.resolve("backup");
        try (NamedNodes nodes = new NamedNodes(folder)) {
            nodes.found(Recovery.NONE, "old");
            nodes.put("old", "key");
            try (OutputStream out = Files.newOutputStream(backup)) {
                var pieces = MaintenanceGrpc.newBlockingStub(nodes.node("old").channel())
                        .snapshot(SnapshotRequest.getDefaultInstance());
                while (pieces.hasNext()) {
                    pieces.next().getBlob().writeTo(out);
                }
            }
            nodes.restore(backup, "a", "b");

            assertThat(staleCount(nodes.start(nodes.settings("a", "a", "b")).channel(), "key"))
                    .isOne();
        }
    }

    /** Starts "a", and lets "b" join it while they are partitioned. */
    private static Node joinWithoutData(NamedNodes nodes, boolean asLearner, EmbeddedConfig settings)
            throws Node.NotStarted {
        addBehindAPartition(nodes, asLearner);
        return Node.start(settings.joining().build(), host(new StartupCatchUpWait(TIMEOUT, Duration.ZERO)));
    }

    private static void addBehindAPartition(NamedNodes nodes, boolean asLearner) {
        nodes.found(Recovery.NONE, "a");
        nodes.put("a", "key");
        nodes.add("a", "b", asLearner);
        nodes.node("a")
                .faults()
                .cutOff(nodes.members("a").stream()
                        .map(member -> member.getID())
                        .collect(Collectors.toSet()));
    }

    private static StatusResponse status(ManagedChannel channel) {
        try {
            return MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    /** Offers both protocols, as curl and the kubelet do. */
    private static String chosenProtocol(TestClient client, InetSocketAddress address) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) client.context().getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket.getApplicationProtocol();
        }
    }

    private static HostEnvironment host(StartupCatchUpWait catchUp) {
        return new HostEnvironment(
                (what, cause) -> {}, level -> {}, new SimulatedPeerFaults(), MaintenanceClock.SYSTEM, catchUp);
    }

    private static boolean hasLastAtOnce(NamedNodes nodes, StartupCatchUpWait catchUp) throws Node.NotStarted {
        try (Node node = Node.start(nodes.settings("c", "a", "b", "c").build(), host(catchUp))) {
            return staleCount(node.channel(), "last") == 1;
        }
    }

    private static long staleCount(Channel channel, String key) {
        RangeRequest stale = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setSerializable(true)
                .build();
        return KVGrpc.newBlockingStub(channel).range(stale).getCount();
    }
}
