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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC channel to a peer, together with its streams and its timeouts. Only the transport's timer thread changes it.
 * Any thread may look at the streams, and {@linkplain #shutDown shut the channel down}.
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
    private final FailureDetector detector;
    private final ListeningClock clock;

    /** Written by the timer, read by all sending threads. */
    private final Map<Lane, OutboundStream> streams = new ConcurrentHashMap<>();

    /** Written by the timer, read by the thread that closes the port. */
    private volatile @Nullable ManagedChannel channel;

    private Phase phase = Phase.NONE;

    /** When that phase was first seen, on the {@link #clock}. */
    private long phaseSinceNanos;
    /** How many handshakes in a row have timed out, up to {@link #MAX_DOUBLINGS}. */
    private int doublings;
    /** Whether the channel has failed to connect. */
    private boolean hasFailed;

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

    /** Returns the channel, and makes one if there is none. */
    ManagedChannel channel(PeerAddress peer, boolean plain) {
        ManagedChannel current = channel;
        if (current == null) {
            current = dialer.dial(peer, plain, roundTrips);
            channel = current;
        }
        return current;
    }

    boolean hasChannel() {
        return channel != null;
    }

    @Nullable
    OutboundStream stream(Lane lane) {
        return streams.get(lane);
    }

    /** Returns the streams in the order of their lanes. */
    List<OutboundStream> streams() {
        return lanes.stream().map(streams::get).filter(Objects::nonNull).toList();
    }

    void add(OutboundStream stream) {
        streams.put(stream.lane(), stream);
    }

    void remove(OutboundStream stream) {
        streams.remove(stream.lane(), stream);
    }

    void forgetStreams() {
        streams.clear();
    }

    boolean lacksStreams() {
        return streams.size() < lanes.size();
    }

    /** Whether the peer has accepted every lane. */
    boolean isComplete() {
        return streams.values().stream().filter(OutboundStream::isOpen).count() == lanes.size();
    }

    /** Whether a request is waiting for its response. */
    boolean isAwaited() {
        return streams.values().stream().anyMatch(OutboundStream::hasPending);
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

    void advanceClock(long nowNanos, long extensionNanos) {
        clock.tick(nowNanos, extensionNanos, isSuspect() || phase != Phase.NONE);
    }

    /** Pings the peer if it is silent, and returns whether the connection is dead. */
    boolean checkDead(Demand demand) {
        List<OutboundStream> open =
                streams().stream().filter(OutboundStream::isOpen).toList();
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

    boolean isSuspect() {
        return detector.isSuspect();
    }

    /**
     * Returns whether a handshake has timed out. If so, the timeout for the next attempt is doubled, because otherwise
     * an overloaded machine might never manage to connect.
     */
    boolean givesUpHandshake() {
        Phase current = currentPhase();
        if (current != phase || current == Phase.NONE) {
            phase = current;
            phaseSinceNanos = clock.nanos();
        }
        long limitNanos = (phase == Phase.CONNECTING ? 2 * timeoutNanos : timeoutNanos) << doublings;
        if (clock.nanos() - phaseSinceNanos > limitNanos) {
            doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
            return true;
        }
        ManagedChannel hanging = channel;
        if (isComplete()) {
            resetHandshakeTimeout();
        } else if (hanging != null && phase == Phase.CONNECTING && clock.nanos() - phaseSinceNanos > timeoutNanos) {
            // gRPC looks the name up again, and abandons the attempt only if the name now leads elsewhere.
            hanging.resetConnectBackoff();
        }
        return false;
    }

    void resetHandshakeTimeout() {
        doublings = 0;
    }

    private Phase currentPhase() {
        ManagedChannel current = channel;
        if (current != null && current.getState(false) == ConnectivityState.CONNECTING) {
            return Phase.CONNECTING;
        }
        return streams.values().stream().anyMatch(OutboundStream::isHandshaking) ? Phase.GREETING : Phase.NONE;
    }

    /** Gives the channel up, so that the next attempt makes a new one. Its streams then report their end. */
    void disconnect() {
        shutDown();
        channel = null;
        hasFailed = false;
        phase = Phase.NONE;
    }

    /** Disconnects, and takes no further notice of the streams. */
    void abandon() {
        forgetStreams();
        disconnect();
    }

    void shutDown() {
        ManagedChannel current = channel;
        if (current != null) {
            current.shutdownNow();
        }
    }
}
