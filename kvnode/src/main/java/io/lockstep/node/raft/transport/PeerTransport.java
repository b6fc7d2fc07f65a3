package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.common.collect.Streams;
import com.google.protobuf.Message;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.node.raft.timing.Timeouts;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.Lane;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer port of one member. It listens for incoming connections, and maintains a {@link PeerLink} to every other
 * member. It carries three kinds of messages: JRaft's messages, Lockstep's own calls between nodes, and requests to
 * join the cluster.
 */
public final class PeerTransport implements AutoCloseable {
    /**
     * How many bytes a stream or connection may have in flight. HTTP/2 renews the window when half of it is used, so
     * this carries at least 50 MiB/s at a round trip of 150 ms. It takes no memory, because frames are read at once.
     */
    static final int WINDOW_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PeerTransport.class);
    private static final long TICK_MILLIS = 20;
    /**
     * The tick interval while all peers are connected. It is longer, because a tick then only looks for overdue
     * requests, and an idle node should sleep.
     */
    private static final long CALM_TICK_MILLIS = 150;
    /** A single event loop handles all peers' messages in one wake-up, so a second is added only with many cores. */
    private static final int EVENT_LOOPS = MemoryPlan.ofThisProcess().processors() < 8 ? 1 : 2;

    private static final int WORKERS = 4;
    private static final int MAX_QUEUED_TASKS = 10_000;

    private final RaftConfig config;
    private final RaftMetrics metrics;
    private final PeerAllowlist allowlist;
    private final OwnAddressGuard ownAddress;
    private final CpuPressure cpu = new CpuPressure();
    private final JoinHandler joins;
    private final StalledMemberFilter stallFilter = new StalledMemberFilter();
    /** Written by the timer and, before it runs, by the starting thread. Read by all sending threads. */
    private final Map<String, PeerLink> linksByAddress = new ConcurrentHashMap<>();

    private final Map<Long, PeerLink> linksByMember = new ConcurrentHashMap<>();
    private final LinkSignals signals = new LinkSignals(cpu, linksByMember::get);
    private final Timeouts timeouts;
    /** The peer port's own event loops, separate so that client load can't delay a heartbeat. */
    private final EventLoops loops;

    private final ScheduledExecutorService timer;
    private final ThreadPoolExecutor workers;
    private final PeerLink.Context linkContext;
    private final RefusalProbe probe;
    private final PeerServer server;
    private final CallRouter calls;
    private final CallRouter clientCalls;
    private final InboundRouter inbound;
    /** The member list that the current links were built from. Timer thread only. */
    private @Nullable GroupMembers linked;

    private final List<Consumer<PeerMember>> readyListeners = new CopyOnWriteArrayList<>();
    /**
     * The highest commit index sent to any peer. Written by the apply thread and by the threads that send entries, read
     * by each round of linearizable reads.
     */
    private final AtomicLong sentCommitIndex = new AtomicLong();
    /** Written once at the start, read by event loops. */
    private volatile @Nullable Runnable removedListener;

    /**
     * Opens the port and starts to connect to the peers.
     *
     * @param guests tests whether a node that is missing from the member list may still belong to the cluster; called
     *     by event loops
     * @param clientLoops the event loops that serve clients and call other members for them; they close after the
     *     transport
     */
    public static PeerTransport start(RaftConfig config, Predicate<PeerMember> guests, EventLoops clientLoops)
            throws RaftStartException {
        return start(config, new Checks(guests, HandshakeVerifier.NONE), clientLoops, RaftMetrics.NONE);
    }

    /** The checks of a handshake that need more than the member list. */
    public record Checks(Predicate<PeerMember> guests, HandshakeVerifier verifier) {}

    /** Opens the port, starts to connect to the peers, and records metrics of the traffic with each of them. */
    public static PeerTransport start(RaftConfig config, Checks checks, EventLoops clientLoops, RaftMetrics metrics)
            throws RaftStartException {
        PeerDialer dialer = PeerDialer.of(config);
        try {
            return new PeerTransport(config, checks, clientLoops, dialer, metrics);
        } catch (IOException | RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            String addresses = config.port().listeners().stream()
                    .map(listener -> listener.address().toString())
                    .collect(Collectors.joining(", "));
            throw new RaftStartException(
                    "the peer port " + addresses + " can't be opened: " + cause.getMessage()
                            + "; check that no other process has it",
                    e);
        }
    }

    static boolean isTlsOptional(RaftConfig config) {
        return config.port().tls().filter(PeerTls::optional).isPresent();
    }

    private PeerTransport(
            RaftConfig config, Checks checks, EventLoops clientLoops, PeerDialer dialer, RaftMetrics metrics)
            throws IOException {
        this.metrics = metrics;
        this.config = config;
        this.joins = new JoinHandler(config.productVersion());
        this.timeouts = new Timeouts(config.timing(), signals);
        String name = "peer-" + config.me().idText();
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, name + "-timer"));
        this.workers = new ThreadPoolExecutor(
                WORKERS,
                WORKERS,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED_TASKS),
                new DaemonThreads(name + "-worker-"));
        workers.allowCoreThreadTimeOut(true);
        this.calls = new CallRouter(this);
        this.clientCalls = calls.on(Lane.CLIENTS);
        this.inbound = new InboundRouter(calls, linksByMember::get, stallFilter, metrics);
        this.loops = new EventLoops(EVENT_LOOPS, name);
        this.probe =
                new RefusalProbe(loops, dialer.tls(), config.electionTimeout().dividedBy(3));
        this.allowlist = new PeerAllowlist(config.me(), config.cluster().members());
        this.ownAddress = new OwnAddressGuard(config);
        Handshake handshake = new Handshake(config, allowlist, checks, ownAddress);
        this.linkContext = new PeerLink.Context(
                config,
                handshake,
                timer,
                dialer.route(loops),
                dialer.route(clientLoops),
                this::onReady,
                this::onRemoved);
        try {
            this.server = new PeerServer(config, handshake, allowlist, joins, dialer.tls(), loops, timer, inbound);
        } catch (IOException | RuntimeException e) {
            stopThreads();
            throw e;
        }
        relink(allowlist.members());
        cpu.start(loops.first());
        timer.execute(this::tick);
    }

    /** Replaces the member list. The next tick updates the links and ends the streams of removed members. */
    public void update(GroupMembers members) {
        allowlist.update(members);
        ownAddress.onMembers(members);
    }

    /** Makes the links match the member list. Called once by the starting thread, then by the timer thread. */
    private void relink(GroupMembers members) {
        linked = members;
        for (PeerLink link : List.copyOf(linksByMember.values())) {
            if (!members.find(link.peer().memberId()).equals(Optional.of(link.peer()))) {
                linksByMember.remove(link.peer().memberId(), link);
                linksByAddress.remove(PeerIds.endpoint(link.peer().address()), link);
                link.close();
                link.metrics().removed();
            }
        }
        for (PeerMember member : members.members()) {
            if (member.memberId() != config.me().memberId() && !linksByMember.containsKey(member.memberId())) {
                PeerLink link = new PeerLink(member, members.routeTo(member), metrics.of(member), linkContext);
                linksByAddress.put(PeerIds.endpoint(member.address()), link);
                linksByMember.put(member.memberId(), link);
            }
        }
        server.dropRemovedMembers();
    }

    /** Sets the listener for a peer's report that this member was removed. It runs on an event loop, once or more. */
    public void onRemoved(Runnable listener) {
        removedListener = listener;
    }

    private void onRemoved() {
        Runnable listener = removedListener;
        if (listener != null) {
            listener.run();
        }
    }

    /** Sets the listener for the end of the last stream that a peer had opened. It runs on an event loop. */
    public void onDisconnected(Consumer<PeerMember> listener) {
        inbound.onDisconnected(listener);
    }

    /** Finds out whether all streams that a peer had opened have ended, and its port refuses connections. */
    public CompletableFuture<Boolean> hasCrashed(PeerMember peer) {
        PeerLink link = linksByMember.get(peer.memberId());
        if (link == null || !config.port().linkFaults().isOpen(peer.memberId())) {
            return CompletableFuture.completedFuture(false);
        }
        try {
            return CompletableFuture.completedFuture(link.lastReached())
                    .thenComposeAsync(probe::isRefused, workers)
                    .thenApply(isRefused -> isRefused && !server.hasStreamOf(peer));
        } catch (RejectedExecutionException busyOrClosing) {
            return CompletableFuture.completedFuture(false);
        }
    }

    /**
     * Returns for how long a peer has sent no part of a request; {@link Long#MAX_VALUE} if it is disconnected or cut
     * off.
     */
    public long silentNanos(long memberId) {
        return config.port().linkFaults().isOpen(memberId)
                ? server.silentNanos(memberId).orElse(Long.MAX_VALUE)
                : Long.MAX_VALUE;
    }

    /** Like {@link #silentNanos}, but only for the lane on which the peer forwards writes. */
    public long callSilenceNanos(long memberId) {
        return server.silentNanos(memberId, Lane.CALLS).orElse(Long.MAX_VALUE);
    }

    /** Returns for how long a large request of this member has been arriving at a peer; 0 if there is none. */
    public long transferNanos() {
        return linksByMember.values().stream()
                .mapToLong(PeerLink::transferNanos)
                .reduce(0, Math::max);
    }

    public Timeouts timeouts() {
        return timeouts;
    }

    /** Sets the other voters. Their responses determine whether a leader is still in contact with a majority. */
    public void setOtherVoters(List<Long> memberIds) {
        signals.setOtherVoters(memberIds);
    }

    /** Whether a follower has answered a heartbeat within the election timeout. */
    public boolean answers(long memberId) {
        return signals.answers(memberId);
    }

    /** See {@link RaftService#followedId}. */
    public long followedId() {
        return inbound.followedId();
    }

    /** Sets the handler for requests to join the cluster. The handler must not block. */
    public void answerJoins(Function<JoinRequest, CompletableFuture<JoinReply>> handler) {
        joins.answeredBy(handler);
    }

    /** Returns the router for consensus calls, and for writes that are forwarded to the leader. */
    public CallRouter calls() {
        return calls;
    }

    /**
     * Returns the router for calls that clients wait for. A call made on a client event loop gets its response there,
     * without waking another thread.
     */
    public CallRouter clientCalls() {
        return clientCalls;
    }

    /** Returns the peer port's first event loop, which is always the same one. */
    public ScheduledExecutorService firstLoop() {
        return loops.first();
    }

    /** Returns the calling thread's event loop; null if the thread is not an event loop of this port. */
    @Nullable
    Executor currentEventLoop() {
        return loops.current();
    }

    /** Adds a listener that runs on a worker thread whenever a peer becomes reachable. */
    public void onPeerReady(Consumer<PeerMember> listener) {
        readyListeners.add(listener);
    }

    /** Records a commit index. Call it before the index is sent to another member. */
    public void recordSentCommitIndex(long index) {
        sentCommitIndex.accumulateAndGet(index, Math::max);
    }

    /**
     * The newest entry that another member can know to be committed, while this member leads. So no member can have
     * applied or acknowledged a newer one. JRaft can't supply this index: it only knows the entries that this member's
     * apply thread has reached, and others may be ahead of that.
     */
    public long sentCommitIndex() {
        return sentCommitIndex.get();
    }

    public CpuPressure cpu() {
        return cpu;
    }

    public OwnAddressGuard ownAddress() {
        return ownAddress;
    }

    public StalledMemberFilter stallFilter() {
        return stallFilter;
    }

    /** Threads for work that may block. */
    public Executor workers() {
        return workers;
    }

    /** Whether JRaft's node runs behind this port. */
    boolean isServing() {
        return inbound.isServing();
    }

    /** Serves requests for JRaft from now on. */
    public void serve(RaftService requests) {
        inbound.serve(requests);
    }

    public boolean isUsable(long memberId) {
        PeerLink link = linksByMember.get(memberId);
        return link != null && link.isUsable();
    }

    /** Whether the peer has accepted every lane. */
    public boolean isComplete(long memberId) {
        PeerLink link = linksByMember.get(memberId);
        return link != null && link.isComplete();
    }

    /** See {@link PacketLossDetector#pollLost}. */
    public boolean pollLostLargePackets(long memberId) {
        PeerLink link = linksByMember.get(memberId);
        return link != null && link.packetLoss().pollLost();
    }

    /** For how long a peer has been reachable without a break. */
    public long connectedNanos(long memberId) {
        PeerLink link = linksByMember.get(memberId);
        return link == null ? 0 : link.connectedNanos();
    }

    /** The last entry that a peer is known to have; 0 without a link. */
    public long matchedIndex(long memberId) {
        return progress(memberId).map(ReplicationProgress::matchedIndex).orElse(0L);
    }

    /** Returns the progress of replication to the given member; empty for this member, or one without a link. */
    public Optional<ReplicationProgress> progress(long memberId) {
        return Optional.ofNullable(linksByMember.get(memberId)).map(PeerLink::progress);
    }

    /** @param endpoint the peer's address, in the format of {@link PeerIds#endpoint} */
    @Nullable
    PeerLink linkTo(String endpoint) {
        return linksByAddress.get(endpoint);
    }

    void send(long memberId, Lane lane, Message request, PendingRequest response) throws RemotingException {
        PeerLink link = linksByMember.get(memberId);
        if (link == null || ownAddress.withholds(request)) {
            throw new RemotingException("no link to member " + Long.toHexString(memberId));
        }
        link.send(openLane(link, lane), request, response);
    }

    void notify(long memberId, Lane lane, Message notice) {
        PeerLink link = linksByMember.get(memberId);
        OutboundStream stream = link == null ? null : link.stream(openLane(link, lane));
        if (stream != null && !ownAddress.withholds(notice)) {
            stream.notify(notice);
        }
    }

    /**
     * Clients' calls have their own connection only for speed. They use that of the other calls while it is down,
     * because heartbeats would continue without it, and no election would end the outage.
     */
    private static Lane openLane(PeerLink link, Lane wanted) {
        if (wanted != Lane.CLIENTS) {
            return wanted;
        }
        OutboundStream stream = link.stream(wanted);
        return stream != null && stream.isOpen() ? wanted : Lane.CALLS;
    }

    private void tick() {
        try {
            maintainLinks();
            server.reportData();
        } finally {
            boolean isCalm = linksByMember.values().stream().allMatch(PeerLink::isComplete);
            long pauseMillis = isCalm ? CALM_TICK_MILLIS : cpu.stretched(TICK_MILLIS);
            timer.schedule(this::tick, pauseMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void maintainLinks() {
        long now = System.nanoTime();
        GroupMembers members = allowlist.members();
        if (!members.equals(linked)) {
            relink(members);
        }
        for (PeerLink link : linksByMember.values()) {
            try {
                long peerId = link.peer().memberId();
                PeerRoute route = members.routeTo(link.peer());
                link.connector().follow(route, unlistedAddresses(link.peer(), route, members));
                link.connector().followInbound(server.hasStreamOf(link.peer()));
                link.tick(now, timeouts.connectionExtensionNanos(peerId), cpu.extensionNanos(peerId));
            } catch (RuntimeException e) {
                // A failure in one link must not keep the timer from serving the others.
                LOG.error("the link to {} failed", link.address().hostPort(), e);
            }
        }
    }

    /**
     * Returns further addresses of a peer: those in this member's settings, and those that the peer advertises. If the
     * member list is wrong about this member, the peer can't connect to advertise anything. Should the list be wrong
     * about the peer too, only the address with which the peer joined can bring the two together.
     */
    private List<PeerAddress> unlistedAddresses(PeerMember peer, PeerRoute route, GroupMembers members) {
        Stream<PeerAddress> fromSettings =
                config
                        .port()
                        .alternatives()
                        .getOrDefault(route.addresses().get(0).hostPort(), List.of())
                        .stream()
                        .map(address -> new PeerAddress(
                                address.host(), address.port(), peer.address().incarnation()));
        Stream<PeerAddress> original = isListedElsewhere(members) ? Stream.of(peer.address()) : Stream.empty();
        return Streams.concat(fromSettings, server.advertisedBy(peer.memberId()).stream(), original)
                .toList();
    }

    private boolean isListedElsewhere(GroupMembers members) {
        List<PeerAddress> advertised = config.port().advertised();
        return Collections.disjoint(
                members.routeTo(config.me()).addresses(),
                advertised.isEmpty() ? List.of(config.me().address()) : advertised);
    }

    private void onReady(PeerMember peer) {
        for (Consumer<PeerMember> listener : readyListeners) {
            workers.execute(() -> listener.accept(peer));
        }
    }

    /** Pauses the peer port's event loops and timer until the latch is released. */
    public void hold(CountDownLatch until) {
        loops.hold(until);
        EventLoops.hold(timer, until);
    }

    /** Ends every link. Requests in flight fail. */
    @Override
    public void close() {
        timer.shutdownNow();
        probe.close();
        linksByMember.values().forEach(PeerLink::close);
        server.close();
        inbound.close();
        stopThreads();
    }

    private void stopThreads() {
        timer.shutdownNow();
        workers.shutdown();
        loops.close();
    }
}
