package io.lockstep.node.raft.transport;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects that the link to one peer loses large packets, as it does with a wrong MTU. The evidence is a connection that
 * has passed its handshake, and then falls silent at its first large request.
 *
 * <p>A connection that had been idle may merely have been dropped by a firewall. It therefore counts as evidence only
 * if the previous connection died in the same way.
 */
final class PacketLossDetector {
    private final CongestionMonitor congestion;

    /** The connections whose last silent channel fell silent at its first large request. Timer thread only. */
    private final Set<PeerConnection> diedAtFirstLarge = new HashSet<>();

    /** Set by the timer thread, cleared by the thread that watches for stalls. */
    private final AtomicBoolean hasLost = new AtomicBoolean();

    PacketLossDetector(CongestionMonitor congestion) {
        this.congestion = congestion;
    }

    /** Examines a dead connection before it is dropped. Called by the timer thread. */
    void onDead(PeerConnection connection) {
        if (!congestion.isCongested() && diedOfLargePackets(connection)) {
            hasLost.set(true);
        }
    }

    private boolean diedOfLargePackets(PeerConnection connection) {
        List<OutboundStream> streams = connection.streams();
        boolean isRepeated = false;
        if (streams.stream().anyMatch(OutboundStream::awaitsFirstLarge)) {
            isRepeated = !diedAtFirstLarge.add(connection);
        } else {
            diedAtFirstLarge.remove(connection);
        }
        return isRepeated || streams.stream().anyMatch(OutboundStream::hasPassedOnlySmallPackets);
    }

    /** Returns whether there has been such evidence since the last call. */
    boolean pollLost() {
        return hasLost.getAndSet(false);
    }
}
