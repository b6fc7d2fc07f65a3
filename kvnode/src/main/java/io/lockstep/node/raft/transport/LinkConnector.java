package io.lockstep.node.raft.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lockstep.node.base.tls.HandshakeFailure;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.proto.peer.Lane;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials one peer, and opens the streams that are missing. {@link AddressRotation} says where to dial, {@link DialBackoff}
 * when, and {@link TlsFallback} how. Each kind of failure is logged once. Only the transport's timer thread uses this
 * class.
 *
 * <p>Every attempt gets a new channel, unless the right member is known to be at the other end. A channel that has
 * reached somebody else would never look the peer's name up again. One that has failed has gRPC's own backoff and cache
 * of names, and hides its later attempts, so that no timeout would end one that hangs.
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

    /** The latest refusal at each address, kept so that it is logged when it changes and not on every attempt. */
    private final Map<PeerAddress, String> refusals = new HashMap<>();

    private boolean hadInboundStream;

    /** Whether the peer has returned since the link was last ready. */
    private boolean hasReturned;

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
        refusals.keySet().removeIf(logged -> !addresses.has(logged));
        tls.follow(route);
    }

    /**
     * A peer that connects to this member is back, so handshakes that hung before say nothing about its speed. That counts
     * once in an outage. Otherwise two slow members would keep each other's timeouts short.
     */
    void followInbound(boolean hasInboundStream) {
        if (hasInboundStream && !hadInboundStream && !hasReturned) {
            hasReturned = true;
            connections.all().forEach(PeerConnection::resetHandshakeTimeout);
        }
        hadInboundStream = hasInboundStream;
    }

    /**
     * Moves to the peer's next address if the current one has failed, and returns whether it did. All connections
     * change their address together, so that they never lead to two different processes.
     */
    boolean advanceAddress() {
        if (connections.isOpen(Lane.CONTROL) || !addresses.advance()) {
            return false;
        }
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
                    dialFailed(connection, channel, nowNanos);
                }
            }
        }
    }

    /** Closes the channels that have failed to connect, or that use the wrong mode of TLS. */
    void closeUnusable() {
        for (PeerConnection connection : connections.all()) {
            if (tls.switchIfWrong(connection) || connection.hasFailed()) {
                connection.disconnect();
            }
        }
    }

    private void dialFailed(PeerConnection connection, ManagedChannel channel, long nowNanos) {
        backoff.onDialFailed(nowNanos);
        if (!loggedUnreachable.contains(addresses.current())) {
            // This stream fails at once, which logs why the peer is unreachable.
            openIfMissing(channel, connection.lanes().get(0));
        }
        connection.failedToConnect();
        onFailure(connection);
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
        if (stream.lane() == Lane.CONTROL) {
            addresses.onReached();
        }
    }

    void onReady() {
        loggedUnreachable.clear();
        refusals.clear();
        hasReturned = false;
    }

    void onEnded(OutboundStream stream, @Nullable String refusal, Status status) {
        PeerConnection connection = connections.carrying(stream.lane());
        if (!stream.wasAccepted() && connection.isConnected()) {
            if (stream.lane() == Lane.CONTROL) {
                addresses.onFailure(); // somebody else has this address
            }
            // Only the right member says "not yet". It may also refuse one lane, and accept the other.
            if (connection.streams().isEmpty() && !Handshake.NOT_YET.equals(status.getDescription())) {
                connection.disconnect();
            }
        }
        backoff.onStreamEnded(refusal != null, System.nanoTime());
        log(refusal, status);
    }

    private void log(@Nullable String refusal, Status status) {
        String address = addresses.current().hostPort();
        if (refusal != null) {
            if (!refusal.equals(refusals.put(addresses.current(), refusal))) {
                LOG.error(
                        "peer {} ({}) refuses this member: {}",
                        address,
                        link.peer().idText(),
                        refusal);
            }
        } else if (loggedUnreachable.add(addresses.current())) {
            LOG.info("no connection to peer {}: {} {}", address, status.getCode(), describe(status));
        }
    }

    /** Returns the peer's reason for refusing this member; null if it has not refused. */
    @Nullable
    String refusal() {
        return refusals.get(addresses.current());
    }

    boolean isKnownUnreachable() {
        return !loggedUnreachable.isEmpty();
    }

    private static String describe(Status status) {
        Throwable cause = status.getCause();
        if (cause instanceof SSLException) {
            return HandshakeFailure.reason(cause);
        }
        return cause == null || cause.getMessage() == null
                ? String.valueOf(status.getDescription())
                : HandshakeFailure.inWords(cause.getMessage());
    }
}
