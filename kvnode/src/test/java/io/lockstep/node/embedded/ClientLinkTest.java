package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lockstep.api.KVGrpc;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ClientLinkTest {
    private static EmbeddedCluster cluster;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @AfterEach
    void recover() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.recover();
    }

    @Test
    void cut_oneOfTwoLinks_silencesOldAndNewConnectionsOfThatOneUntilHeal() {
        ManagedChannel old = connect("cut");
        awaitResponse(old);

        cluster.link("cut").cut();

        ManagedChannel fresh = connect("cut");
        assertSilent(old);
        assertSilent(fresh);
        awaitResponse(connect("other"));

        cluster.heal();

        awaitResponse(old);
        awaitResponse(fresh);
    }

    @Test
    void link_asInTheGuide_hasAnEndpointOfItsOwnForEachNode() {
        ClientLink link = cluster.link("worker");
        List<String> endpoints = link.endpoints();
        link.cut(); // other clients continue
        link.heal();

        assertThat(endpoints).hasSize(1).doesNotContainAnyElementsOf(cluster.endpoints());
        awaitResponse(connect("worker"));
    }

    @Test
    void cut_nodeIsKilled_clientLearnsNothingUntilRecover() {
        ManagedChannel channel = connect("killed");
        awaitResponse(channel);

        cluster.link("killed").cut();
        cluster.kill(0);
        assertSilent(channel);

        cluster.recover();
        awaitResponse(channel);
    }

    @Test
    void link_tooManyConnections_closesTheNextOne() throws IOException {
        ClientLink link = cluster.link("crowded");
        link.cut();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i <= PausableTcpProxy.MAX_CONNECTIONS; i++) {
                sockets.add(socketTo(link));
            }
            assertThat(sockets.get(PausableTcpProxy.MAX_CONNECTIONS)
                            .getInputStream()
                            .read())
                    .isEqualTo(-1);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void link_clusterIsClosed_isRefused() {
        EmbeddedCluster closed = EmbeddedCluster.start(1);
        closed.link("early").cut();
        closed.close();

        assertThatThrownBy(() -> closed.link("late")).hasMessageContaining("the cluster is closed");
    }

    private static Socket socketTo(ClientLink link) throws IOException {
        URI endpoint = URI.create(link.endpoints().get(0));
        Socket socket = new Socket(endpoint.getHost(), endpoint.getPort());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private ManagedChannel connect(String link) {
        URI endpoint = URI.create(cluster.link(link).endpoints().get(0));
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        endpoint.getHost(), endpoint.getPort(), InsecureChannelCredentials.create())
                .build();
        channels.add(channel);
        return channel;
    }

    private static void awaitResponse(ManagedChannel channel) {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> Calls.get(channel, "key").isEmpty());
    }

    private static void assertSilent(ManagedChannel channel) {
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                        .range(Calls.range("key").build()))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
    }
}
