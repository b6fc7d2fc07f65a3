package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.transport.FailureDetector.Demand;
import io.lockstep.node.raft.transport.PeerConnection.Route;
import io.lockstep.proto.peer.HelloReply;
import io.lockstep.proto.peer.Lane;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one peer. It sends requests on its {@link LinkConnections}, drops those that are dead, and says whether
 * Raft can use it. Its {@link LinkConnector} replaces what is missing, so callers never wait for a connection.
 *
 * <p>Only the transport's timer thread changes the link. Event loops pass it the events of the streams. Other threads
 * only read, and take no lock of the link, so they may hold JRaft's.
 */
final class PeerLink implements OutboundStream.Owner, LinkConnector.Link {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** What all links of a member share. */
    record Context(
            RaftConfig config,
            Handshake handshake,
            ScheduledExecutorService timer,
            Route forConsensus,
            Route forClients,
            Consumer<PeerMember> onReady,
            Runnable onRemoved) {}

    private final PeerMember peer;
    private final Context context;
    private final RaftConfig config;
    private final PeerMetrics metrics;
    private final LinkConnections connections;
    private final AddressRotation addresses;
    private final LinkConnector connector;
    private final SimulatedPartition partition;
    private final CongestionMonitor congestion;
    private final PacketLossDetector packetLoss;
    private final ReplicationProgress progress = new ReplicationProgress();

    /** Written by the timer, read by all sending threads, like the next two fields. */
    private volatile boolean isReady;

    private volatile long readySinceNanos;

    /**
     * Whether the connection for entries was closed on purpose. The link counts as usable until the new stream has opened
     * or failed.
     */
    private volatile boolean isReplacingEntries;

    /** Set by JRaft's threads when they miss the link, cleared by the timer. */
    private volatile boolean isWanted;

    /** Written by the timer or the thread that closes the port, read by the timer. */
    private volatile boolean isClosed;

    PeerLink(PeerMember peer, PeerRoute route, PeerMetrics metrics, Context context) {
        this.peer = peer;
        this.context = context;
        this.config = context.config();
        this.metrics = metrics;
        this.connections = LinkConnections.of(context.forConsensus(), context.forClients(), config.deadPeerTimeout());
        this.addresses = new AddressRotation(route.addresses());
        this.connector = new LinkConnector(this, addresses, new TlsFallback(peer, config));
        this.partition = new SimulatedPartition(config.port().linkFaults(), peer.memberId());
        this.congestion = new CongestionMonitor(peer, config.timing());
        this.packetLoss = new PacketLossDetector(congestion);
    }

    @Override
    public PeerMember peer() {
        return peer;
    }

    @Override
    public LinkConnections connections() {
        return connections;
    }

    /** Only the timer thread may use it. */
    LinkConnector connector() {
        return connector;
    }

    PacketLossDetector packetLoss() {
        return packetLoss;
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
        return context.timer();
    }

    /** Returns the address that this link dials now. */
    PeerAddress address() {
        return addresses.current();
    }

    PeerAddress lastReached() {
        return addresses.lastReached();
    }

    /** Whether Raft can send to this peer now: the peer has accepted both the append lane and the control lane. */
    boolean isUsable() {
        return isReady && hasRaftStreams();
    }

    private boolean hasRaftStreams() {
        return (connections.isOpen(Lane.APPEND) || isReplacingEntries) && connections.isOpen(Lane.CONTROL);
    }

    /** Whether the peer has accepted every lane. */
    boolean isComplete() {
        return isReady && connections.all().stream().allMatch(PeerConnection::isComplete);
    }

    long connectedNanos() {
        return isUsable() ? System.nanoTime() - readySinceNanos : 0;
    }

    long transferNanos() {
        return connections.all().stream()
                .flatMap(connection -> connection.streams().stream())
                .mapToLong(OutboundStream::transferNanos)
                .reduce(0, Math::max);
    }

    @Nullable
    OutboundStream stream(Lane lane) {
        return connections.stream(lane);
    }

    void send(Lane lane, Message request, PendingRequest response) throws RemotingException {
        OutboundStream stream = stream(lane);
        if (stream == null) {
            throw new RemotingException("not connected to " + address().hostPort());
        }
        stream.send(request, response);
    }

    /** Records data from the peer: its entries, or its calls, which may delay its response to a heartbeat. */
    void dataArrived(Lane lane, long atNanos) {
        if (lane == Lane.APPEND) {
            congestion.asFollower().onData(atNanos);
        } else if (connections.isAwaited(Lane.CONTROL)) {
            congestion.asLeader().onData(atNanos);
        }
    }

    /** Makes the next tick try to connect, unless the peer has refused this member. */
    void connectSoon() {
        isWanted = true;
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
        connections.all().forEach(connection -> connection.advanceClock(nowNanos, extensionNanos));
        if (partition.pollHealed()) {
            drop(connections.all(), "a simulated partition has ended");
        }
        if (connections.isAwaited(Lane.APPEND)) {
            progress.begin(); // a replicator that waits for a response is alive
        }
        dropDead();
        if (connections.entries().roundTrips().pollJump(nowNanos)) {
            congestion.asLeader().onDelay(nowNanos);
            replaceEntriesConnection();
        }
        for (PeerConnection connection : connections.all()) {
            connection.streams().forEach(stream -> metrics.failed(stream.expire(nowNanos, extensionNanos)));
            dropIfHandshakeHangs(connection);
        }
        connect(nowNanos, lostNanos);
    }

    private void connect(long nowNanos, long lostNanos) {
        if (isWanted) {
            isWanted = false;
            connector.hurry(nowNanos);
        }
        if (connector.advanceAddress()) {
            endReplacement();
        }
        if (!isClosed && !partition.isActive() && context.handshake().isReady()) {
            connector.openMissing(nowNanos, lostNanos);
        }
        connector.closeUnusable();
        if (isClosed) {
            close(); // the closing thread may have missed a channel that this tick has made
        }
    }

    /**
     * Drops the dead connections. Each connection is judged only by what arrives on it. However, connections often die
     * together, so while a request is waiting on a silent connection, the idle connections are pinged too.
     */
    private void dropDead() {
        List<PeerConnection> all = connections.all();
        boolean checksAll = all.stream().anyMatch(connection -> connection.isSuspect() && connection.isAwaited());
        for (PeerConnection connection : all) {
            Demand demand = checksAll || connection.isAwaited() ? Demand.NORMAL : Demand.NONE;
            boolean isUrgent = connection == connections.control() && connections.isAwaited(Lane.CONTROL);
            if (connection.checkDead(isUrgent ? Demand.URGENT : demand)) {
                packetLoss.onDead(connection);
                drop(
                        isUrgent
                                ? all.stream().filter(PeerConnection::isSuspect).toList()
                                : List.of(connection),
                        "no answer for " + config.deadPeerTimeout().toMillis() + " ms");
            }
        }
    }

    /**
     * A partition during the handshake leaves a TCP connection without HTTP/2 or our first frame, and neither side has
     * anything to resend. Each connection is checked separately, so that busy client event loops can't cause Raft's
     * connection to be dropped.
     */
    private void dropIfHandshakeHangs(PeerConnection connection) {
        if (connection.givesUpHandshake()) {
            connector.onFailure(connection);
            // Certificates need large packets.
            boolean mayBeMtu = config.port().tls().isPresent() && connections.isOpen(Lane.CONTROL);
            drop(List.of(connection), "no handshake" + (mayBeMtu ? "; if this repeats, check the link's MTU" : ""));
        }
    }

    /** Called by the timer thread. */
    void replaceEntriesConnection() {
        isReplacingEntries = stream(Lane.APPEND) != null;
        connections.entries().forgetStreams();
        drop(List.of(connections.entries()), "its round trip has jumped, and a new one adapts sooner");
    }

    private void endReplacement() {
        isReplacingEntries = false;
        isReady = isUsable();
    }

    /** Called by the timer thread. */
    void drop(List<PeerConnection> dropped, String why) {
        if (dropped.stream().anyMatch(PeerConnection::hasChannel)) {
            LOG.info("connection to peer {} dropped: {}", address().hostPort(), why);
        }
        dropped.forEach(PeerConnection::disconnect);
    }

    /** Any thread may call this method. */
    void close() {
        isClosed = true;
        connections.all().forEach(PeerConnection::shutDown);
    }

    @Override
    public OutboundStream newStream(ManagedChannel channel, Lane lane) {
        return new OutboundStream(channel, context.handshake().helloTo(peer, lane), config, this);
    }

    @Override
    public void failedToConnect() {
        metrics.failed(1);
        endReplacement();
    }

    @Override
    public @Nullable String objection(HelloReply reply) {
        return context.handshake().objection(new PeerMember(peer.memberId(), address()), reply);
    }

    @Override
    public void accepted(OutboundStream stream) {
        onTimer(stream, () -> {
            connector.onAccepted(stream);
            if (connections.isOpen(Lane.APPEND)) {
                endReplacement();
            }
            if (!isReady && hasRaftStreams()) {
                becomeReady();
            }
        });
    }

    private void becomeReady() {
        connector.onReady();
        readySinceNanos = System.nanoTime();
        progress.begin(); // first, or the watchdog would see a reachable peer that has long been sent nothing
        isReady = true;
        LOG.info("connected to peer {} ({})", address().hostPort(), peer.idText());
        context.onReady().accept(peer);
    }

    @Override
    public void ended(OutboundStream stream, @Nullable String refusal, Status status) {
        onTimer(stream, () -> {
            connections.carrying(stream.lane()).remove(stream);
            failedToConnect();
            isWanted = false;
            connector.onEnded(stream, refusal, status);
        });
    }

    /** Handles a stream's event, unless the link has given the stream up: it then says nothing about the peer. */
    private void onTimer(OutboundStream stream, Runnable event) {
        try {
            timer().execute(() -> {
                if (!isClosed && stream(stream.lane()) == stream) {
                    event.run();
                }
            });
        } catch (RejectedExecutionException closing) {
            // The link is closed with the port.
        }
    }

    @Override
    public void removed() {
        context.onRemoved().run();
    }
}
