package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.Message;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lockstep.node.base.tls.HandshakeFailure;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.transport.FailureDetector.Demand;
import io.lockstep.node.raft.transport.PeerConnection.Route;
import io.lockstep.proto.peer.Lane;
import io.lockstep.proto.peer.Testimony;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one peer, which consists of three connections. Each connection has one stream for each of its lanes,
 * where a lane is one kind of traffic.
 *
 * <ul>
 *   <li>One connection carries heartbeats, votes and internal calls between the members.
 *   <li>One connection carries entries and snapshots, so that they can saturate the network while no heartbeat queues
 *       behind them.
 *   <li>One connection carries the calls that clients are waiting for. It runs on the event loops that serve the
 *       clients.
 * </ul>
 *
 * <p>The transport's timer thread maintains the link. It opens missing streams, drops dead connections, tries the
 * peer's addresses in turn, and backs off after the peer has refused this member. Callers never wait for a connection
 * to be established.
 */
final class PeerLink implements OutboundStream.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final long RETRY_MILLIS = 200;
    private static final long FIRST_REFUSED_RETRY_MILLIS = 5_000;
    private static final long MAX_REFUSED_RETRY_MILLIS = 60_000;

    /** A refusal at one address delays the attempt at the next one by at most this. */
    private static final long MAX_NEXT_ADDRESS_NANOS = 1_000_000_000;

    /** A member that is short of CPU redials less often. Otherwise a stopped peer would cost it a tenth of its time. */
    private static final long MAX_REDIAL_DELAY_NANOS = 700_000_000;

    private final PeerMember peer;
    private final Handshake handshake;
    private final RaftConfig config;
    private final PeerMetrics metrics;
    private final ScheduledExecutorService timer;
    private final PeerConnection control;
    private final PeerConnection entries;
    private final List<PeerConnection> connections;

    private final Consumer<PeerMember> onReady;
    private final Runnable onRemoved;
    private final ReplicationProgress progress = new ReplicationProgress();
    private final CongestionMonitor congestion;
    /** Guarded by this, like the fields below: the timer, event loops and callers' threads use them. */
    private final Map<Lane, OutboundStream> streams = new EnumMap<>(Lane.class);

    private final AddressRotation addresses;

    /** The stream that the peer last accepted for Raft's control messages. */
    private @Nullable OutboundStream acceptedControl;

    /** The streams to the previous address. Their end says nothing about the current one. */
    private List<OutboundStream> abandoned = List.of();

    private boolean awaitsTls;
    private long nextAttemptNanos = System.nanoTime();
    private long redialedNanos = nextAttemptNanos - MAX_REDIAL_DELAY_NANOS;
    private long retryMillis = RETRY_MILLIS;
    /** The peer's latest refusal, kept so that it is logged when it changes and not on every attempt. */
    private @Nullable String lastRefusal;

    private long readySinceNanos;

    /** The addresses whose failure has been logged since the link was last ready. Each may have another cause. */
    private final Set<PeerAddress> saidUnreachableAt = new HashSet<>();

    private boolean ready;
    private boolean closed;
    private boolean hasLostLargePackets;

    /**
     * The stream for entries that was closed on purpose, to be replaced. The link counts as usable until the new stream
     * has opened or failed.
     */
    private @Nullable OutboundStream replaced;
    /** Whether a test had partitioned the peer at the last tick. Timer thread only. */
    private boolean cut;

    PeerLink(
            PeerMember peer,
            Handshake handshake,
            RaftConfig config,
            PeerMetrics metrics,
            ScheduledExecutorService timer,
            PeerRoute route,
            Route forConsensus,
            Route forClients,
            Consumer<PeerMember> onReady,
            Runnable onRemoved) {
        this.peer = peer;
        this.handshake = handshake;
        this.config = config;
        this.metrics = metrics;
        this.timer = timer;
        this.control = new PeerConnection(forConsensus, config.deadPeerTimeout(), Lane.CONTROL, Lane.CALLS);
        this.entries = new PeerConnection(forConsensus, config.deadPeerTimeout(), Lane.APPEND);
        this.connections =
                List.of(control, entries, new PeerConnection(forClients, config.deadPeerTimeout(), Lane.CLIENTS));
        this.addresses = new AddressRotation(route.addresses());
        this.congestion = new CongestionMonitor(peer, config.timing());
        this.onReady = onReady;
        this.onRemoved = onRemoved;
    }

    /** Returns the peer's reason for refusing this member; null if it has not refused. */
    synchronized @Nullable String refusal() {
        return lastRefusal;
    }

    synchronized boolean isOpenFor(Lane lane) {
        return isOpen(lane);
    }

    synchronized boolean isKnownUnreachable() {
        return !saidUnreachableAt.isEmpty();
    }

    synchronized long retryMillis() {
        return retryMillis;
    }

    @Override
    public ReplicationProgress progress() {
        return progress;
    }

    @Override
    public CongestionMonitor congestion() {
        return congestion;
    }

    @Override
    public PeerMetrics metrics() {
        return metrics;
    }

    @Override
    public ScheduledExecutorService timer() {
        return timer;
    }

    PeerMember peer() {
        return peer;
    }

    /** Returns the address that this link dials now. */
    synchronized PeerAddress address() {
        return addresses.current();
    }

    synchronized PeerAddress lastReached() {
        return addresses.lastReached();
    }

    /** Takes note of where the peer may be. Called by the timer thread. */
    synchronized void follow(PeerRoute route, List<PeerAddress> unlisted) {
        addresses.update(route.addresses(), unlisted);
        saidUnreachableAt.removeIf(said -> !addresses.has(said));
        if (route.awaitsTls() && !awaitsTls && config.port().tls().isPresent()) {
            LOG.warn(
                    "member {} may connect without TLS until its peer URL is https://: change that with \"kv member update\"",
                    peer.idText());
        }
        awaitsTls = route.awaitsTls();
    }

    /** Whether Raft can send to this peer now: the peer has accepted both the append lane and the control lane. */
    synchronized boolean isUsable() {
        return (isOpen(Lane.APPEND) || replaced != null) && isOpen(Lane.CONTROL);
    }

    synchronized long connectedNanos() {
        return ready ? System.nanoTime() - readySinceNanos : 0;
    }

    /** Whether the peer has accepted every lane. */
    synchronized boolean isComplete() {
        return connections.stream()
                .allMatch(connection -> connection.lanes().stream().allMatch(this::isOpen));
    }

    synchronized long transferNanos() {
        return streams.values().stream()
                .mapToLong(OutboundStream::transferNanos)
                .reduce(0, Math::max);
    }

    synchronized @Nullable OutboundStream stream(Lane lane) {
        return streams.get(lane);
    }

    void send(Lane lane, Message request, PendingRequest answer) throws RemotingException {
        OutboundStream stream = stream(lane);
        if (stream == null) {
            throw new RemotingException("not connected to " + address().hostPort());
        }
        stream.send(request, answer);
    }

    /**
     * Expires overdue requests, drops dead connections and opens missing streams. Called by the timer thread.
     *
     * @param extensionNanos how much longer each timeout is
     * @param lostNanos the time that this member or the peer has lost for lack of CPU
     */
    void tick(long nowNanos, long extensionNanos, long lostNanos) {
        congestion.logIfCongested(nowNanos);
        metrics.connected(isUsable());
        advanceClocks(nowNanos, extensionNanos);
        followGate();
        if (isAwaited(Lane.APPEND)) {
            progress.begin(); // a replicator that waits for a response is alive
        }
        dropDead();
        if (entries.roundTrips().pollJump(nowNanos)) {
            congestion.asLeader().onDelay(nowNanos);
            replaceEntriesConnection();
        }
        for (PeerConnection connection : connections) {
            streamsOf(connection).forEach(stream -> metrics.failed(stream.expire(nowNanos, extensionNanos)));
            // A partition during the handshake leaves a TCP connection without HTTP/2 or our first frame, and neither
            // side has anything to resend. Each connection is checked separately, so that busy client event loops can't
            // cause Raft's connection to be dropped.
            if (givesUpHandshake(connection)) {
                metrics.failed(1);
                noteFailure(connection);
                // Certificates need large packets.
                boolean mayBeMtu = config.port().tls().isPresent() && isOpenFor(Lane.CONTROL);
                drop(List.of(connection), "no handshake" + (mayBeMtu ? "; if this repeats, check the link's MTU" : ""));
            }
        }
        takeChannelsToOldAddress(nowNanos).forEach(ManagedChannel::shutdownNow);
        openMissing(nowNanos, lostNanos);
        takeWrongChannels().forEach(ManagedChannel::shutdownNow);
    }

    /**
     * Records a failure to connect. Only the control connection determines whether an address works. While TLS is
     * optional, the address is given up only after that connection has failed both with and without TLS.
     */
    private synchronized void noteFailure(PeerConnection connection) {
        if (connection == control && (!mayBePlain() || control.isPlain() || !control.hasFailed())) {
            addresses.onFailure();
        }
    }

    /** All connections change their address together, so that they never lead to two different processes. */
    private synchronized List<ManagedChannel> takeChannelsToOldAddress(long nowNanos) {
        if (isOpen(Lane.CONTROL) || !addresses.advance()) {
            return List.of();
        }
        nextAttemptNanos = nowNanos + Math.min(nextAttemptNanos - nowNanos, MAX_NEXT_ADDRESS_NANOS);
        abandoned = List.copyOf(streams.values());
        streams.clear();
        endReplacement();
        return takeChannels(connections);
    }

    private boolean mayBePlain() {
        return PeerTransport.isTlsOptional(config)
                || (awaitsTls && config.port().tls().isPresent());
    }

    /** Records data from the peer: its entries, or its calls, which may delay its response to a heartbeat. */
    void dataArrived(Lane lane, long atNanos) {
        if (lane == Lane.APPEND) {
            congestion.asFollower().onData(atNanos);
        } else if (isAwaited(Lane.CONTROL)) {
            congestion.asLeader().onData(atNanos);
        }
    }

    void replaceEntriesConnection() {
        synchronized (this) {
            replaced = streams.remove(Lane.APPEND);
        }
        drop(List.of(entries), "its round trip has jumped, and a new one adapts sooner");
    }

    private synchronized void endReplacement() {
        replaced = null;
        ready = ready && isUsable();
    }

    private synchronized void advanceClocks(long nowNanos, long extensionNanos) {
        connections.forEach(connection -> connection.advanceClock(nowNanos, extensionNanos));
    }

    /**
     * Drops the dead connections. Each connection is judged only by what arrives on it. However, connections often die
     * together, so while a request is waiting on a silent connection, the idle connections are pinged too.
     */
    private void dropDead() {
        boolean checksAll =
                connections.stream().anyMatch(connection -> connection.isSuspect() && isAwaited(connection));
        for (PeerConnection connection : connections) {
            Demand demand = checksAll || isAwaited(connection) ? Demand.NORMAL : Demand.NONE;
            boolean isUrgent = connection == control && isAwaited(Lane.CONTROL);
            if (connection.checkDead(streamsOf(connection), isUrgent ? Demand.URGENT : demand)) {
                noteLostPackets(connection);
                drop(
                        isUrgent
                                ? connections.stream()
                                        .filter(PeerConnection::isSuspect)
                                        .toList()
                                : List.of(connection),
                        "no answer for " + config.deadPeerTimeout().toMillis() + " ms");
            }
        }
    }

    private synchronized void noteLostPackets(PeerConnection dead) {
        hasLostLargePackets |= !congestion.isCongested() && dead.diedOfLargePackets(streamsOf(dead));
    }

    /** Returns whether a new connection has fallen silent at its first large request, since the last call. */
    synchronized boolean pollLostLargePackets() {
        boolean hasLost = hasLostLargePackets;
        hasLostLargePackets = false;
        return hasLost;
    }

    private boolean isAwaited(PeerConnection connection) {
        return connection.lanes().stream().anyMatch(this::isAwaited);
    }

    private boolean isAwaited(Lane lane) {
        OutboundStream stream = stream(lane);
        return stream != null && stream.hasPending();
    }

    private synchronized List<OutboundStream> streamsOf(PeerConnection connection) {
        return connection.lanes().stream()
                .map(streams::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Removes the channels that use the wrong TLS mode, so that the next attempt uses the other mode. While TLS is
     * optional, these are the channels that failed to connect. Once TLS is required, they are the unused channels
     * without TLS.
     */
    private synchronized List<ManagedChannel> takeWrongChannels() {
        List<PeerConnection> failed = connections.stream()
                .filter(connection -> mayBePlain()
                        ? connection.hasFailed()
                        : connection.isPlain() && streamsOf(connection).isEmpty())
                .toList();
        failed.forEach(PeerConnection::toggleTls);
        return takeChannels(failed);
    }

    /** Drops the connections when a simulated partition heals: a real TCP stream never continues after a gap. */
    private void followGate() {
        boolean cutNow = isCut();
        if (cut && !cutNow) {
            drop("a simulated partition has ended");
        }
        cut = cutNow;
    }

    private boolean isCut() {
        return !config.port().linkFaults().isOpen(peer.memberId());
    }

    private synchronized boolean givesUpHandshake(PeerConnection connection) {
        boolean givesUp = connection.givesUpHandshake(streamsOf(connection));
        if (givesUp) {
            endReplacement();
        }
        return givesUp;
    }

    private synchronized void openMissing(long nowNanos, long lostNanos) {
        if (closed || cut || !handshake.isReady()) {
            return;
        }
        boolean due = nowNanos - nextAttemptNanos >= 0;
        boolean mayRedial = nowNanos - redialedNanos >= Math.min(lostNanos, MAX_REDIAL_DELAY_NANOS);
        for (PeerConnection connection : connections) {
            if (!streams.keySet().containsAll(connection.lanes())) {
                openMissing(connection, due, mayRedial, nowNanos);
            }
        }
    }

    private void openMissing(PeerConnection connection, boolean due, boolean mayRedial, long nowNanos) {
        ManagedChannel current = connection.channel(addresses.current(), due);
        if (current == null) {
            return;
        }
        ConnectivityState state = current.getState(true);
        if (state == ConnectivityState.READY && due && (mayBePlain() || !connection.isPlain())) {
            openStreams(current, connection.lanes());
        } else if (state == ConnectivityState.TRANSIENT_FAILURE && due && mayRedial) {
            redialedNanos = nowNanos;
            nextAttemptNanos = nowNanos + retryMillis * 1_000_000;
            if (!saidUnreachableAt.contains(addresses.current())) {
                // This stream fails at once, which logs why the peer is unreachable.
                openStreams(current, connection.lanes().subList(0, 1));
            }
            metrics.failed(1);
            endReplacement();
            connection.failedToConnect();
            noteFailure(connection);
            current.resetConnectBackoff();
        }
    }

    private void openStreams(ManagedChannel current, List<Lane> lanes) {
        for (Lane lane : lanes) {
            if (!streams.containsKey(lane)) {
                OutboundStream stream = new OutboundStream(current, handshake.helloTo(peer, lane), config, this);
                // A stream that has already failed must not be added, because nothing would remove it.
                if (!stream.isEnded()) {
                    streams.put(lane, stream);
                }
            }
        }
    }

    /** Makes the next tick try to connect, unless the peer has refused this member. */
    synchronized void connectSoon() {
        if (retryMillis < FIRST_REFUSED_RETRY_MILLIS) {
            nextAttemptNanos = System.nanoTime();
        }
    }

    void drop(String why) {
        drop(connections, why);
    }

    private void drop(List<PeerConnection> dropped, String why) {
        List<ManagedChannel> old = takeChannels(dropped);
        if (!old.isEmpty()) {
            LOG.info("connection to peer {} dropped: {}", address().hostPort(), why);
            old.forEach(ManagedChannel::shutdownNow);
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        takeChannels(connections).forEach(ManagedChannel::shutdownNow);
    }

    private synchronized List<ManagedChannel> takeChannels(List<PeerConnection> from) {
        return from.stream().map(PeerConnection::take).filter(Objects::nonNull).toList();
    }

    @Override
    public @Nullable String objection(Testimony testimony) {
        return handshake.objection(new PeerMember(peer.memberId(), address()), testimony);
    }

    @Override
    public void accepted(OutboundStream stream) {
        synchronized (this) {
            retryMillis = RETRY_MILLIS;
            if (streams.get(Lane.CONTROL) == stream) {
                acceptedControl = stream;
                addresses.onReached();
            }
            if (isOpen(Lane.APPEND)) {
                endReplacement();
            }
            if (ready || !isUsable()) {
                return;
            }
            ready = true;
            readySinceNanos = System.nanoTime();
            progress.begin();
            saidUnreachableAt.clear();
            lastRefusal = null;
        }
        LOG.info("connected to peer {} ({})", address().hostPort(), peer.idText());
        onReady.accept(peer);
    }

    @Override
    public void ended(OutboundStream stream, @Nullable String refusal, Status status) {
        synchronized (this) {
            if (stream == replaced || abandoned.contains(stream)) {
                return;
            }
            if (streams.get(Lane.CONTROL) == stream && stream != acceptedControl && control.isConnected()) {
                addresses.onFailure(); // somebody else has this address
            }
            streams.values().remove(stream);
            endReplacement();
            if (closed) {
                return;
            }
            metrics.failed(1);
            retryMillis = refusal != null
                    ? Math.max(FIRST_REFUSED_RETRY_MILLIS, Math.min(retryMillis * 2, MAX_REFUSED_RETRY_MILLIS))
                    : RETRY_MILLIS;
            nextAttemptNanos = System.nanoTime() + retryMillis * 1_000_000;
            if (refusal != null) {
                if (!refusal.equals(lastRefusal)) {
                    LOG.error("peer {} ({}) refuses this member: {}", address().hostPort(), peer.idText(), refusal);
                }
                lastRefusal = refusal;
            } else if (saidUnreachableAt.add(addresses.current())) {
                LOG.info("no connection to peer {}: {} {}", address().hostPort(), status.getCode(), describe(status));
            }
        }
    }

    @Override
    public void removed() {
        onRemoved.run();
    }

    private boolean isOpen(Lane lane) {
        OutboundStream stream = streams.get(lane);
        return stream != null && stream.isOpen();
    }

    private static String describe(Status status) {
        Throwable cause = status.getCause();
        return cause == null || cause.getMessage() == null
                ? String.valueOf(status.getDescription())
                : HandshakeFailure.inWords(cause.getMessage());
    }
}
