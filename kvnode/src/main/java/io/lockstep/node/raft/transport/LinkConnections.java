package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.transport.PeerConnection.Route;
import io.lockstep.proto.peer.Lane;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The three connections to one peer. Each has one stream for each of its lanes, where a lane is one kind of traffic. Any
 * thread may look up a stream.
 *
 * @param control carries heartbeats, votes and internal calls between the members
 * @param entries carries entries and snapshots, so that they can saturate the network while no heartbeat queues behind
 *     them
 * @param clients carries the calls that clients are waiting for, on the event loops that serve the clients
 */
record LinkConnections(PeerConnection control, PeerConnection entries, PeerConnection clients) {
    static LinkConnections of(Route forConsensus, Route forClients, Duration timeout) {
        return new LinkConnections(
                new PeerConnection(forConsensus, timeout, Lane.CONTROL, Lane.CALLS),
                new PeerConnection(forConsensus, timeout, Lane.APPEND),
                new PeerConnection(forClients, timeout, Lane.CLIENTS));
    }

    List<PeerConnection> all() {
        return List.of(control, entries, clients);
    }

    PeerConnection carrying(Lane lane) {
        return lane == Lane.APPEND ? entries : lane == Lane.CLIENTS ? clients : control;
    }

    @Nullable
    OutboundStream stream(Lane lane) {
        return carrying(lane).stream(lane);
    }

    boolean isOpen(Lane lane) {
        OutboundStream stream = stream(lane);
        return stream != null && stream.isOpen();
    }

    /** Whether a request on this lane is waiting for its response. */
    boolean isAwaited(Lane lane) {
        OutboundStream stream = stream(lane);
        return stream != null && stream.hasPending();
    }
}
