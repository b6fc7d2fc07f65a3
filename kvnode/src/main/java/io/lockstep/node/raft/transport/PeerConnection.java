package io.lockstep.node.raft.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.transport.FailureDetector.Demand;
import io.lockstep.node.raft.transport.FailureDetector.Verdict;
import io.lockstep.proto.peer.Lane;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC channel to a peer, together with its timeouts. The {@link PeerLink} that owns the connection keeps the
 * streams, and its lock guards this object.
 */
final class PeerConnection {
    /** The maximum number of times that the handshake timeout doubles. */
    private static final int MAX_DOUBLINGS = 4;

    /** Makes channels to the peer. */
    interface Dialer {
        /** @param plain without TLS, even if this member has certificates */
        ManagedChannel dial(PeerAddress peer, boolean plain, RoundTripMonitor monitor);
    }

    /** How to make a connection, and the event loops that then serve it. */
    record Route(Dialer dialer, EventLoops loops) {}

    /** The part of a handshake that is in progress. */
    private enum Phase {
        NONE,
        CONNECTING,
        GREETING
    }

    private final Dialer dialer;
    private final List<Lane> lanes;
    private final long timeoutNanos;
    private final RoundTripMonitor roundTrips = new RoundTripMonitor();
    /** Timer thread only, like the clock, so it needs no lock. */
    private final FailureDetector detector;

    private final ListeningClock clock;

    private @Nullable ManagedChannel channel;
    private Phase phase = Phase.NONE;

    /** When that phase was first seen, on the {@link #clock}. */
    private long phaseSinceNanos;
    /** How many handshakes in a row have timed out, up to {@link #MAX_DOUBLINGS}. */
    private int doublings;
    /** Whether the channel has failed to connect. */
    private boolean hasFailed;
    /** Whether the next channel connects without TLS. It is never set unless TLS is optional. */
    private boolean plain;

    /** Whether the last channel that fell silent did so at its first large request. */
    private boolean diedAtFirstLarge;

    PeerConnection(Route route, Duration timeout, Lane... lanes) {
        this.dialer = route.dialer();
        this.lanes = List.of(lanes);
        this.timeoutNanos = timeout.toNanos();
        this.clock = new ListeningClock(route.loops()::nextPoll, timeoutNanos, System.nanoTime());
        this.detector = new FailureDetector(timeoutNanos, clock.nanos());
    }

    List<Lane> lanes() {
        return lanes;
    }

    /** Returns the channel. If there is none, it makes one if it may, and returns null otherwise. */
    @Nullable
    ManagedChannel channel(PeerAddress peer, boolean mayDial) {
        if (channel == null && mayDial) {
            channel = dialer.dial(peer, plain, roundTrips);
        }
        return channel;
    }

    RoundTripMonitor roundTrips() {
        return roundTrips;
    }

    void failedToConnect() {
        hasFailed = true;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    boolean isConnected() {
        return channel != null && !hasFailed;
    }

    boolean isPlain() {
        return plain;
    }

    void toggleTls() {
        plain = !plain;
    }

    void advanceClock(long nowNanos, long extensionNanos) {
        clock.tick(nowNanos, extensionNanos, isSuspect() || phase != Phase.NONE);
    }

    /** Pings the peer if it is silent, and returns whether the connection is dead. */
    boolean checkDead(List<OutboundStream> streams, Demand demand) {
        List<OutboundStream> open =
                streams.stream().filter(OutboundStream::isOpen).toList();
        boolean heard = open.isEmpty(); // a handshake has its own timeout
        for (OutboundStream stream : open) {
            heard |= stream.pollHeard();
        }
        Verdict verdict = detector.check(clock.nanos(), heard, demand);
        if (verdict == Verdict.PING) {
            open.get(0).ping();
        }
        return verdict == Verdict.DEAD;
    }

    /**
     * Returns whether this dead connection proves that the link loses large packets. A connection that had been idle
     * may merely have been dropped by a firewall. It therefore counts as proof only if the previous connection died in
     * the same way.
     */
    boolean diedOfLargePackets(List<OutboundStream> streams) {
        boolean before = diedAtFirstLarge;
        diedAtFirstLarge = streams.stream().anyMatch(OutboundStream::awaitsFirstLarge);
        return (before && diedAtFirstLarge) || streams.stream().anyMatch(OutboundStream::hasPassedOnlySmallPackets);
    }

    boolean isSuspect() {
        return detector.isSuspect();
    }

    /**
     * Returns whether a handshake has timed out. If so, the timeout for the next attempt is doubled, because otherwise
     * an overloaded machine might never manage to connect.
     */
    boolean givesUpHandshake(List<OutboundStream> streams) {
        Phase current = phaseOf(streams);
        if (current != phase || current == Phase.NONE) {
            phase = current;
            phaseSinceNanos = clock.nanos();
        }
        long limitNanos = (phase == Phase.CONNECTING ? 2 * timeoutNanos : timeoutNanos) << doublings;
        if (clock.nanos() - phaseSinceNanos > limitNanos) {
            doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
            return true;
        }
        if (streams.stream().filter(OutboundStream::isOpen).count() == lanes.size()) {
            doublings = 0;
        }
        return false;
    }

    private Phase phaseOf(List<OutboundStream> streams) {
        if (channel != null && channel.getState(false) == ConnectivityState.CONNECTING) {
            return Phase.CONNECTING;
        }
        return streams.stream().anyMatch(OutboundStream::isHandshaking) ? Phase.GREETING : Phase.NONE;
    }

    /** Removes the channel, which the caller shuts down. */
    @Nullable
    ManagedChannel take() {
        ManagedChannel old = channel;
        channel = null;
        hasFailed = false;
        phase = Phase.NONE;
        return old;
    }
}
