package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.Message;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.proto.peer.Lane;
import io.lockstep.proto.peer.Testimony;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to one peer: one for consensus and one for calls that clients wait for, each with a stream per lane.
 * A timer opens missing streams, drops dead connections, and backs off after a refusal. Callers never wait for a
 * connection.
 */
final class PeerLink implements OutboundStream.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final long RETRY_MILLIS = 200;
    private static final long FIRST_REFUSED_RETRY_MILLIS = 5_000;
    private static final long MAX_REFUSED_RETRY_MILLIS = 60_000;
    /** The maximum number of times that the handshake timeout doubles. */
    private static final int MAX_DOUBLINGS = 4;

    private final PeerMember peer;
    private final Handshake handshake;
    private final RaftConfig config;
    private final PeerMetrics metrics;
    private final ScheduledExecutorService timer;
    /** Two connections: one on the peer port's event loops, and one on the event loops that serve clients. */
    private final List<Connection> connections;

    private final Consumer<PeerMember> onReady;
    private final Runnable onRemoved;
    private final ReplicationProgress progress = new ReplicationProgress();
    /** Guarded by this, like the fields below: the timer, event loops and callers' threads use them. */
    private final Map<Lane, OutboundStream> streams = new EnumMap<>(Lane.class);

    private long nextAttemptNanos = System.nanoTime();
    private long retryMillis = RETRY_MILLIS;
    /** The peer's latest refusal, kept so that it is logged when it changes and not on every attempt. */
    private @Nullable String lastRefusal;

    private boolean saidUnreachable;
    private boolean ready;
    private boolean closed;
    /** Whether a test had partitioned the peer at the last tick. Timer thread only. */
    private boolean cut;

    /** Makes channels to the peer. */
    interface Dialer {
        /** @param plain without TLS, even if this member has certificates */
        ManagedChannel dial(boolean plain);
    }

    PeerLink(
            PeerMember peer,
            Handshake handshake,
            RaftConfig config,
            PeerMetrics metrics,
            ScheduledExecutorService timer,
            Dialer forConsensus,
            Dialer forClients,
            Consumer<PeerMember> onReady,
            Runnable onRemoved) {
        this.peer = peer;
        this.handshake = handshake;
        this.config = config;
        this.metrics = metrics;
        this.timer = timer;
        this.connections = List.of(
                new Connection(forConsensus, List.of(Lane.APPEND, Lane.CONTROL, Lane.CALLS)),
                new Connection(forClients, List.of(Lane.CLIENTS)));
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
        return saidUnreachable;
    }

    synchronized long retryMillis() {
        return retryMillis;
    }

    ReplicationProgress progress() {
        return progress;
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

    /** Whether Raft can send to this peer now: the peer has accepted both the append lane and the control lane. */
    synchronized boolean isUsable() {
        return isOpen(Lane.APPEND) && isOpen(Lane.CONTROL);
    }

    /** Whether the peer has accepted every lane. */
    synchronized boolean isComplete() {
        return connections.stream()
                .allMatch(connection -> connection.lanes.stream().allMatch(this::isOpen));
    }

    synchronized @Nullable OutboundStream stream(Lane lane) {
        return streams.get(lane);
    }

    void send(Lane lane, Message request, PendingRequest answer) throws RemotingException {
        OutboundStream stream = stream(lane);
        if (stream == null) {
            throw new RemotingException("not connected to " + peer.address().hostPort());
        }
        stream.send(request, answer);
    }

    /** Expires overdue requests, drops dead connections and opens missing streams. Called by the timer thread. */
    void tick(long nowNanos) {
        followGate();
        List<OutboundStream> open;
        synchronized (this) {
            open = List.copyOf(streams.values());
        }
        int expired = 0;
        long heardNanos = Long.MIN_VALUE;
        for (OutboundStream stream : open) {
            expired += stream.expire(nowNanos);
            heardNanos = heardNanos == Long.MIN_VALUE || stream.heardNanos() - heardNanos > 0
                    ? stream.heardNanos()
                    : heardNanos;
        }
        metrics.failed(expired);
        if (expired > 0 && nowNanos - heardNanos > config.deadPeerTimeout().toNanos()) {
            // TCP would keep a silent connection for minutes, and its retransmissions would delay the first message
            // after a partition has healed.
            drop("no answer for " + config.deadPeerTimeout().toMillis() + " ms");
        }
        for (Connection connection : connections) {
            // A partition during the handshake leaves a TCP connection without HTTP/2 or our first frame, and neither
            // side has anything to resend. Each connection is checked separately, so that busy client event loops can't
            // cause Raft's connection to be dropped.
            if (givesUpHandshake(connection, nowNanos)) {
                metrics.failed(1);
                drop(List.of(connection), "no handshake");
            }
        }
        openMissing(nowNanos);
        takeWrongChannels().forEach(ManagedChannel::shutdownNow);
    }

    /** Removes the channels that failed to connect while TLS is optional. Their next attempt switches TLS on or off. */
    private synchronized List<ManagedChannel> takeWrongChannels() {
        List<Connection> failed = connections.stream()
                .filter(connection -> connection.hasFailed && PeerTransport.isTlsOptional(config))
                .toList();
        failed.forEach(connection -> connection.plain = !connection.plain);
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
        return !config.port().gate().isOpen(peer.memberId());
    }

    /**
     * Returns whether a handshake has timed out. If so, it doubles the timeout, or an overloaded machine could never
     * connect.
     */
    private synchronized boolean givesUpHandshake(Connection connection, long nowNanos) {
        if (isStuck(connection, nowNanos)) {
            connection.doublings = Math.min(MAX_DOUBLINGS, connection.doublings + 1);
            return true;
        }
        if (connection.lanes.stream().allMatch(this::isOpen)) {
            connection.doublings = 0;
        }
        return false;
    }

    private boolean isStuck(Connection connection, long nowNanos) {
        return connection.isStuckConnecting(nowNanos)
                || connection.lanes.stream()
                        .map(streams::get)
                        .anyMatch(stream -> stream != null
                                && stream.isHandshaking()
                                && nowNanos - stream.openedNanos() > connection.timeoutNanos());
    }

    private synchronized void openMissing(long nowNanos) {
        if (closed || cut || !handshake.isReady()) {
            return;
        }
        boolean due = nowNanos - nextAttemptNanos >= 0;
        for (Connection connection : connections) {
            if (!streams.keySet().containsAll(connection.lanes)) {
                openMissing(connection, due, nowNanos);
            }
        }
    }

    private void openMissing(Connection connection, boolean due, long nowNanos) {
        ManagedChannel current = connection.channel;
        if (current == null) {
            if (!due) {
                return;
            }
            current = connection.open.dial(connection.plain);
            connection.channel = current;
        }
        ConnectivityState state = current.getState(true);
        if (state == ConnectivityState.READY && due) {
            nextAttemptNanos = nowNanos + retryMillis * 1_000_000;
            openStreams(current, connection.lanes);
        } else if (state == ConnectivityState.TRANSIENT_FAILURE && due) {
            nextAttemptNanos = nowNanos + retryMillis * 1_000_000;
            if (!saidUnreachable) {
                // This stream fails at once, which logs why the peer is unreachable.
                openStreams(current, connection.lanes.subList(0, 1));
            }
            metrics.failed(1);
            connection.hasFailed = true;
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

    private void drop(List<Connection> dropped, String why) {
        List<ManagedChannel> old = takeChannels(dropped);
        if (!old.isEmpty()) {
            LOG.info("connection to peer {} dropped: {}", peer.address().hostPort(), why);
            old.forEach(ManagedChannel::shutdownNow);
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        takeChannels(connections).forEach(ManagedChannel::shutdownNow);
    }

    private synchronized List<ManagedChannel> takeChannels(List<Connection> from) {
        return from.stream().map(Connection::take).filter(Objects::nonNull).toList();
    }

    @Override
    public @Nullable String objection(Testimony testimony) {
        return handshake.objection(peer, testimony);
    }

    @Override
    public void accepted(OutboundStream stream) {
        synchronized (this) {
            retryMillis = RETRY_MILLIS;
            if (ready || !isUsable()) {
                return;
            }
            ready = true;
            progress.begin();
            saidUnreachable = false;
            lastRefusal = null;
        }
        LOG.info("connected to peer {} ({})", peer.address().hostPort(), peer.idText());
        onReady.accept(peer);
    }

    @Override
    public void ended(OutboundStream stream, @Nullable String refusal, Status status) {
        synchronized (this) {
            streams.values().remove(stream);
            ready = ready && isUsable();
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
                    LOG.error(
                            "peer {} ({}) refuses this member: {}",
                            peer.address().hostPort(),
                            peer.idText(),
                            refusal);
                }
                lastRefusal = refusal;
            } else if (!saidUnreachable) {
                saidUnreachable = true;
                LOG.info(
                        "no connection to peer {}: {} {}",
                        peer.address().hostPort(),
                        status.getCode(),
                        describe(status));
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
                : cause.getMessage();
    }

    /** One gRPC channel to the peer, and the lanes that it carries. Guarded by the link's lock. */
    private final class Connection {
        private final Dialer open;
        private final List<Lane> lanes;
        private @Nullable ManagedChannel channel;
        /** When the channel was first seen connecting; 0 if it is not connecting. */
        private long connectingSinceNanos;
        /** How many handshakes in a row have timed out, up to {@link #MAX_DOUBLINGS}. */
        private int doublings;
        /** Whether the channel has failed to connect. */
        private boolean hasFailed;
        /** Whether the next channel connects without TLS. It is never set unless TLS is optional. */
        private boolean plain;

        Connection(Dialer open, List<Lane> lanes) {
            this.open = open;
            this.lanes = lanes;
        }

        boolean isStuckConnecting(long nowNanos) {
            if (channel == null || channel.getState(false) != ConnectivityState.CONNECTING) {
                connectingSinceNanos = 0;
                return false;
            }
            if (connectingSinceNanos == 0) {
                connectingSinceNanos = nowNanos == 0 ? 1 : nowNanos;
            }
            return nowNanos - connectingSinceNanos > 2 * timeoutNanos();
        }

        long timeoutNanos() {
            return config.deadPeerTimeout().toNanos() << doublings;
        }

        @Nullable
        ManagedChannel take() {
            ManagedChannel old = channel;
            channel = null;
            hasFailed = false;
            connectingSinceNanos = 0;
            return old;
        }
    }
}
