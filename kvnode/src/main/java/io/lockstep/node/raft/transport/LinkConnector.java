package io.lockstep.node.raft.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lockstep.node.base.tls.HandshakeFailure;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.proto.peer.Lane;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials one peer, and opens the streams that are missing. {@link AddressRotation} says where to dial, {@link DialBackoff}
 * when, and {@link TlsFallback} how. Each kind of failure is logged once. Only the transport's timer thread uses this
 * class.
 */
final class LinkConnector {
    private static final Logger LOG = LoggerFactory.getLogger(LinkConnector.class);

    /** The link that the connector works for. */
    interface Link {
        PeerMember peer();

        LinkConnections connections();

        OutboundStream newStream(ManagedChannel channel, Lane lane);

        void failedToConnect();
    }

    private final Link link;
    private final LinkConnections connections;
    private final AddressRotation addresses;
    private final TlsFallback tls;
    private final DialBackoff backoff = new DialBackoff(System.nanoTime());

    /** The addresses whose failure has been logged since the link was last ready. Each may have another cause. */
    private final Set<PeerAddress> loggedUnreachable = new HashSet<>();

    /** The peer's latest refusal, kept so that it is logged when it changes and not on every attempt. */
    private @Nullable String lastRefusal;

    /** The stream that the peer last accepted for Raft's control messages. */
    private @Nullable OutboundStream acceptedControl;

    LinkConnector(Link link, AddressRotation addresses, TlsFallback tls) {
        this.link = link;
        this.connections = link.connections();
        this.addresses = addresses;
        this.tls = tls;
    }

    /** Takes note of where the peer may be. */
    void follow(PeerRoute route, List<PeerAddress> unlisted) {
        addresses.update(route.addresses(), unlisted);
        loggedUnreachable.removeIf(logged -> !addresses.has(logged));
        tls.follow(route);
    }

    /**
     * Moves to the peer's next address if the current one has failed, and returns whether it did. All connections
     * change their address together, so that they never lead to two different processes.
     */
    boolean advanceAddress(long nowNanos) {
        if (connections.isOpen(Lane.CONTROL) || !addresses.advance()) {
            return false;
        }
        backoff.onNextAddress(nowNanos);
        connections.all().forEach(PeerConnection::abandon);
        return true;
    }

    /** @param lostNanos the time that this member or the peer has lost for lack of CPU */
    void openMissing(long nowNanos, long lostNanos) {
        boolean isDue = backoff.isDue(nowNanos);
        boolean mayRedial = backoff.mayRedial(nowNanos, lostNanos);
        for (PeerConnection connection : connections.all()) {
            if (connection.lacksStreams() && (isDue || connection.hasChannel())) {
                ManagedChannel channel = connection.channel(addresses.current(), tls.isPlain(connection));
                ConnectivityState state = channel.getState(true);
                if (state == ConnectivityState.READY && isDue && tls.allowsStreamsOn(connection)) {
                    connection.lanes().forEach(lane -> openIfMissing(channel, lane));
                } else if (state == ConnectivityState.TRANSIENT_FAILURE && isDue && mayRedial) {
                    redial(connection, channel, nowNanos);
                }
            }
        }
    }

    void switchTlsModes() {
        connections.all().forEach(tls::switchIfWrong);
    }

    private void redial(PeerConnection connection, ManagedChannel channel, long nowNanos) {
        backoff.onRedial(nowNanos);
        if (!loggedUnreachable.contains(addresses.current())) {
            // This stream fails at once, which logs why the peer is unreachable.
            openIfMissing(channel, connection.lanes().get(0));
        }
        connection.failedToConnect();
        onFailure(connection);
        channel.resetConnectBackoff();
    }

    private void openIfMissing(ManagedChannel channel, Lane lane) {
        if (connections.stream(lane) == null) {
            connections.carrying(lane).add(link.newStream(channel, lane));
        }
    }

    /**
     * Records a failure to connect. Only the control connection determines whether an address works. While TLS is
     * optional, the address is given up only after that connection has failed both with and without TLS.
     */
    void onFailure(PeerConnection connection) {
        link.failedToConnect();
        if (connection == connections.control() && !tls.willFallBack(connection)) {
            addresses.onFailure();
        }
    }

    void hurry(long nowNanos) {
        backoff.hurry(nowNanos);
    }

    void onAccepted(OutboundStream stream) {
        backoff.onAccepted();
        if (stream.lane() == Lane.CONTROL) {
            acceptedControl = stream;
            addresses.onReached();
        }
    }

    void onReady() {
        loggedUnreachable.clear();
        lastRefusal = null;
    }

    void onEnded(OutboundStream stream, @Nullable String refusal, Status status) {
        if (stream.lane() == Lane.CONTROL
                && stream != acceptedControl
                && connections.control().isConnected()) {
            addresses.onFailure(); // somebody else has this address
        }
        backoff.onEnded(refusal != null, System.nanoTime());
        String address = addresses.current().hostPort();
        if (refusal != null) {
            if (!refusal.equals(lastRefusal)) {
                LOG.error(
                        "peer {} ({}) refuses this member: {}",
                        address,
                        link.peer().idText(),
                        refusal);
            }
            lastRefusal = refusal;
        } else if (loggedUnreachable.add(addresses.current())) {
            LOG.info("no connection to peer {}: {} {}", address, status.getCode(), describe(status));
        }
    }

    /** Returns the peer's reason for refusing this member; null if it has not refused. */
    @Nullable
    String refusal() {
        return lastRefusal;
    }

    boolean isKnownUnreachable() {
        return !loggedUnreachable.isEmpty();
    }

    long retryNanos() {
        return backoff.delayNanos();
    }

    private static String describe(Status status) {
        Throwable cause = status.getCause();
        return cause == null || cause.getMessage() == null
                ? String.valueOf(status.getDescription())
                : HandshakeFailure.inWords(cause.getMessage());
    }
}
