package io.lockstep.node.raft.transport;

import static org.awaitility.Awaitility.await;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.boot.ports.TestPortAllocator;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SlowHandshakeTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Executor THREADS =
            task -> DaemonThreads.newThread(task, "slow-relay").start();

    /** A first attempt has 2 s. */
    private static final Executor LATE = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS, THREADS);

    @Test
    void peer_whoseEveryHandshakeOutlastsTheFirstTimeout_isReached() throws Exception {
        try (ServerSocket relay = new ServerSocket(0, 50, LOOPBACK)) {
            int ownPort = TestPortAllocator.take();
            int farPort = TestPortAllocator.take();
            List<PeerMember> members = List.of(
                    new PeerMember(1, new PeerAddress("127.0.0.1", ownPort, 0)),
                    new PeerMember(2, new PeerAddress("127.0.0.1", relay.getLocalPort(), 0)));
            THREADS.execute(() -> relayLate(relay, farPort));
            try (PeerTransport far = start(members.get(1), farPort, members);
                    PeerTransport own = start(members.get(0), ownPort, members)) {
                await().atMost(Duration.ofMinutes(1)).until(() -> own.isUsable(2) && far.isUsable(1));
            }
        }
    }

    private static PeerTransport start(PeerMember self, int port, List<PeerMember> members) throws RaftStartException {
        RaftConfig config = new RaftConfig(
                self,
                "test",
                "test",
                RaftConfig.Cluster.of(7, members),
                Path.of("unused"),
                new RaftConfig.Port(
                        self.address(),
                        new InetSocketAddress(LOOPBACK, port),
                        Optional.empty(),
                        LinkFaultInjector.OPEN),
                new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofMillis(500)),
                RaftLimits.DEFAULTS);
        return PeerTransport.start(config, guest -> true, TestLoops.CLIENTS);
    }

    private static void relayLate(ServerSocket relay, int farPort) {
        try {
            while (true) {
                Socket near = relay.accept();
                Socket far = new Socket(LOOPBACK, farPort);
                LATE.execute(() -> copy(near, far));
                LATE.execute(() -> copy(far, near));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException dropped) {
            // One side has given up.
        }
    }
}
