package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.proto.peer.Lane;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The timeout of a handshake that never ends. The test passes in the time. */
@Tag("full")
class PeerConnectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final PeerMember PEER = new PeerMember(2, new PeerAddress("peer", 1, 0));

    private final PeerConnection.Route route =
            new PeerConnection.Route((peer, plain, monitor) -> new SilentChannel(), TestLoops.CLIENTS);
    private final LinkConnections connections = LinkConnections.of(route, route, TIMEOUT);
    private final PeerConnection connection = connections.control();
    private long nowNanos = System.nanoTime();
    private int lookUps;

    @Test
    void timeout_doublesWithEachAttempt_andIsResetOnceWhenThePeerReturns() throws Exception {
        LinkConnector connector = new LinkConnector(
                new IdleLink(PEER, connections),
                new AddressRotation(List.of(PEER.address())),
                new TlsFallback(PEER, StrangerAtAddressTest.config(PEER, "127.0.0.1", 7, List.of(PEER))));
        assertThat(secondsUntilItGivesUp()).isBetween(4, 6);
        assertThat(secondsUntilItGivesUp()).isBetween(8, 10);

        connector.followInbound(true);
        assertThat(secondsUntilItGivesUp()).isBetween(4, 6);

        connector.followInbound(false);
        connector.followInbound(true);
        assertThat(secondsUntilItGivesUp()).isBetween(8, 10);
    }

    @Test
    void name_whileAnAttemptHangs_isLookedUpAgain() throws Exception {
        secondsUntilItGivesUp();

        assertThat(lookUps).isPositive();
    }

    private int secondsUntilItGivesUp() throws Exception {
        connection.channel(PEER.address(), false);
        int halves = 0;
        while (!connection.givesUpHandshake()) {
            halves++;
            nowNanos += TIMEOUT.toNanos() / 4;
            // The clock runs only while the event loop polls.
            TestLoops.CLIENTS.nextPoll().get();
            connection.advanceClock(nowNanos, 0);
        }
        connection.disconnect();
        return halves / 2;
    }

    private record IdleLink(PeerMember peer, LinkConnections connections) implements LinkConnector.Link {
        @Override
        public OutboundStream newStream(ManagedChannel channel, Lane lane) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void failedToConnect() {}
    }

    private final class SilentChannel extends ManagedChannel {
        @Override
        public ConnectivityState getState(boolean connects) {
            return ConnectivityState.CONNECTING;
        }

        @Override
        public void resetConnectBackoff() {
            lookUps++;
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String authority() {
            return "peer";
        }
    }
}
