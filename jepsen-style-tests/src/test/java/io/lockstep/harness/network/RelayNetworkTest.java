package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Endpoint;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Needs no root, no namespace and no tool. */
@Tag("full")
@Timeout(600)
final class RelayNetworkTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path logs;

    @Test
    void connections_ofAKnownProcess_needNoNewListOfProcesses() throws IOException {
        AtomicInteger listings = new AtomicInteger();
        IntFunction<List<Long>> processes = node -> {
            listings.incrementAndGet();
            return List.of(ProcessHandle.current().pid());
        };
        RunResources run = RunResources.claim();
        try (RelayNetwork network = new RelayNetwork(run, 1, processes);
                ServerSocket member =
                        new ServerSocket(network.address(1).peerPort(), 1, InetAddress.getByName(run.loopback(1)))) {
            int port = member.getLocalPort();
            network.up();
            member.setSoTimeout(1_000);
            for (int relayed = 0; relayed < 3 && !Thread.currentThread().isInterrupted(); ) {
                try (Socket peer = new Socket()) {
                    peer.connect(new InetSocketAddress(
                            network.address(1).peersReachItAt().replace(":" + port, ""), port));
                    member.accept().close();
                    if (relayed++ == 0) {
                        listings.set(0);
                    }
                } catch (SocketTimeoutException missed) {
                    relayed = 0; // a read of the kernel's table of sockets can miss one, so a member tries again too
                }
            }
        } finally {
            run.remove();
        }

        assertThat(listings).hasValue(0);
    }

    @Test
    void start_whileAnotherServerHoldsTheClientPort_failsWhenTheMemberExits() throws IOException {
        Cluster.Spec spec =
                new Cluster.Spec(LockstepServer.onClassPath(List.of()), 1, logs, Set.of(ClusterFeature.RELAYS));
        try (EmbeddedCluster other = EmbeddedCluster.start(1);
                Cluster cluster = Cluster.start(spec)) {
            cluster.kill(cluster.nodes());
            Endpoint target = Endpoint.parse(other.endpoint(0));
            try (TcpRelay _ = new TcpRelay(
                    new InetSocketAddress(cluster.host(1), cluster.clientPort()),
                    new InetSocketAddress(target.host(), target.port()),
                    _ -> Optional.of(new TcpRelay.Gates(_ -> {}, _ -> {})))) {
                assertThat(Wait.until(
                                TIMEOUT, 50, () -> cluster.health().leader().isPresent()))
                        .isTrue();
                cluster.start(cluster.nodes());

                assertThat(cluster.awaitStart(TIMEOUT).messages()).containsExactly("exited unexpectedly: nodes [1]");
            }
        }
    }

    @Test
    void members_onTheLoopback_useNoPortThatAnotherServerMayHold() throws IOException {
        RunResources run = RunResources.claim();
        try (RelayNetwork one = new RelayNetwork(run, 1, _ -> List.of());
                RelayNetwork another = new RelayNetwork(run, 1, _ -> List.of())) {
            assertThat(Stream.of(one.address(1), another.address(1))
                            .flatMap(address -> Stream.of(address.clientPort(), address.peerPort())))
                    .doesNotHaveDuplicates()
                    .doesNotContain(2379, 2380);
        } finally {
            run.remove();
        }
    }

    @Test
    void leaderThatIsCutOff_isFollowedByAnother_andComesBack() throws IOException {
        Cluster.Spec spec =
                new Cluster.Spec(LockstepServer.onClassPath(List.of()), 3, logs, Set.of(ClusterFeature.RELAYS));
        try (Cluster cluster = Cluster.start(spec)) {
            assertThat(cluster.health().awaitReady(TIMEOUT).messages()).isEmpty();
            int leader = cluster.health().leader().orElseThrow();

            assertThat(cluster.isolate(leader).messages()).isEmpty();
            Optional<Integer> next = Optional.empty();
            for (long end = System.nanoTime() + TIMEOUT.toNanos();
                    next.isEmpty() && System.nanoTime() - end < 0;
                    Wait.millis(50)) {
                next = cluster.health().leader().filter(node -> node != leader);
            }
            assertThat(next).isPresent();
            assertThat(cluster.health().status(leader).map(NodeStatus::term))
                    .isNotEqualTo(cluster.health().status(next.get()).map(NodeStatus::term));

            assertThat(cluster.healNetwork().messages()).isEmpty();
            assertThat(cluster.health().awaitReady(TIMEOUT).messages()).isEmpty();

            assertThat(cluster.refuseConnections(List.of(leader)).messages()).isEmpty();
            assertThat(Wait.until(
                            TIMEOUT,
                            50,
                            () -> cluster.status(leader)
                                    .filter(status -> !status.knowsLeader())
                                    .isPresent()))
                    .isTrue();
            assertThat(cluster.acceptConnections(List.of(leader)).messages()).isEmpty();
            assertThat(cluster.health().awaitReady(TIMEOUT).messages()).isEmpty();
            assertThat(cluster.unexpectedEvents()).isEmpty();
        }
    }
}
