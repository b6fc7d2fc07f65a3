package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.process.DnsCacheTtl;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.RaftStartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Somebody else has the address of member 2 for a while, and member 1 must reach it soon afterwards. */
@Tag("full")
class StrangerAtAddressTest {
    private static final long CLUSTER = 7;
    private static final String HERE = "127.0.0.1";
    private static final String ELSEWHERE = "127.0.0.2";

    /** Far more than a link needs, and far less than it would wait if its delays grew. */
    private static final Duration SOON = Duration.ofSeconds(15);

    private final PeerMember one;
    private final PeerMember two;

    StrangerAtAddressTest() throws IOException {
        one = new PeerMember(1, new PeerAddress(HERE, TestPortAllocator.take(), 0));
        two = new PeerMember(2, new PeerAddress(HERE, TestPortAllocator.take(), 0));
    }

    @Test
    void member_afterANodeOfAnotherCluster_isReachedSoon() throws Exception {
        List<PeerMember> members = List.of(one, two);
        try (PeerTransport caller = start(one, HERE, CLUSTER, members)) {
            PeerTransport stranger = start(two, HERE, CLUSTER + 1, members);
            try (stranger) {
                awaitSoon(() -> isTurnedAway(caller, two));
                await().during(Duration.ofSeconds(1)).until(() -> !caller.isUsable(2));
            }
            try (PeerTransport back = start(two, HERE, CLUSTER, members)) {
                awaitSoon(() -> caller.isUsable(2) && back.isUsable(1));
            }
        }
    }

    /** A proxy without a backend may accept connections, and leave them open. */
    @Test
    void member_afterAClosedPortAndThenASilentOne_isReachedSoon() throws Exception {
        List<PeerMember> members = List.of(one, two);
        List<Socket> held = new ArrayList<>();
        try (PeerTransport caller = start(one, HERE, CLUSTER, members)) {
            awaitSoon(() -> isTurnedAway(caller, two));
            try (ServerSocket silent = new ServerSocket(two.address().port(), 50, InetAddress.getByName(HERE))) {
                silent.setSoTimeout((int) SOON.toMillis());
                for (int connection = 0; connection < 3; connection++) {
                    held.add(silent.accept());
                }
            }
            try (PeerTransport back = start(two, HERE, CLUSTER, members)) {
                awaitSoon(() -> caller.isUsable(2) && back.isUsable(1));
            }
        } finally {
            for (Socket socket : held) {
                socket.close();
            }
        }
    }

    /** In a JVM of its own, since the names belong to the process. */
    @Test
    void member_whoseNameLedToAServerThatStays_isReachedSoon(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "");
        Path output = directory.resolve("output");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        StrangerAtAddressTest.class.getName(),
                        hosts.toString(),
                        String.valueOf(one.address().port()),
                        String.valueOf(two.address().port()),
                        String.valueOf(TestPortAllocator.take()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(child.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    /** The name of member 2 leads to another member, as after a swap, and that of member 3 to another gRPC service. */
    public static void main(String[] arguments) throws Exception {
        DnsCacheTtl.shorten();
        Path hosts = Files.writeString(Path.of(arguments[0]), ELSEWHERE + " peer\n");
        PeerMember one = new PeerMember(1, new PeerAddress(HERE, Integer.parseInt(arguments[1]), 0));
        PeerMember two = new PeerMember(2, new PeerAddress("peer", Integer.parseInt(arguments[2]), 0));
        PeerMember three = new PeerMember(3, new PeerAddress("peer", Integer.parseInt(arguments[3]), 0));
        List<PeerMember> members = List.of(one, two, three);
        PeerMember other = new PeerMember(9, two.address());
        Server service = NettyServerBuilder.forAddress(
                        new InetSocketAddress(ELSEWHERE, three.address().port()))
                .build()
                .start();
        PeerTransport wrong = start(other, ELSEWHERE, CLUSTER, List.of(other));
        try (wrong;
                PeerTransport second = start(two, HERE, CLUSTER, members);
                PeerTransport third = start(three, HERE, CLUSTER, members);
                PeerTransport caller = start(one, HERE, CLUSTER, members)) {
            awaitSoon(() -> isTurnedAway(caller, two) && isTurnedAway(caller, three));
            Files.writeString(hosts, HERE + " peer\n");
            awaitSoon(() -> caller.isUsable(2) && second.isUsable(1));
            awaitSoon(() -> caller.isUsable(3) && third.isUsable(1));
        } finally {
            service.shutdownNow();
        }
    }

    private static boolean isTurnedAway(PeerTransport caller, PeerMember by) {
        return PeerTransportTest.ask(
                caller.linkTo(by.address().hostPort()),
                connector -> connector.refusal() != null || connector.isKnownUnreachable());
    }

    private static void awaitSoon(Callable<Boolean> condition) {
        await().atMost(SOON).until(condition);
    }

    private static PeerTransport start(PeerMember self, String host, long clusterId, List<PeerMember> members)
            throws RaftStartException {
        return PeerTransport.start(config(self, host, clusterId, members), guest -> true, TestLoops.CLIENTS);
    }

    static RaftConfig config(PeerMember self, String host, long clusterId, List<PeerMember> members) {
        InetSocketAddress address = new InetSocketAddress(host, self.address().port());
        return new RaftConfig(
                self,
                "test",
                "test",
                RaftConfig.Cluster.of(clusterId, members),
                Path.of("unused"),
                new RaftConfig.Port(self.address(), address, Optional.empty(), LinkFaultInjector.OPEN),
                new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofMillis(500)),
                RaftLimits.DEFAULTS);
    }
}
