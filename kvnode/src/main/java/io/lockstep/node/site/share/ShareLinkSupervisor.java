package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.site.source.EndpointDiscovery;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link PullLinkDriver} for each shared prefix and peer, and a {@link ShareGarbageCollectionLoop} for each prefix, while this node
 * leads a site that accepts writes. It owns the share thread, which exists only while there is such work.
 */
public final class ShareLinkSupervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShareLinkSupervisor.class);
    private static final long IDLE_THREAD_SECONDS = 5;
    private static final long CLOSE_SECONDS = 10;
    private static final long EXAMINE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LocalSharingNode node;
    private final SiteAccess access;
    private final EventLoops loops;
    private final StalenessBound clock;

    /** Its queue holds at most one tick, two outcomes for each link, and one for each prefix. */
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            IDLE_THREAD_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> DaemonThreads.newThread(task, "lockstep-share"),
            new ThreadPoolExecutor.DiscardPolicy());

    /** Set by the clock thread, cleared by the share thread. */
    private final AtomicBoolean tickQueued = new AtomicBoolean();

    /** Changed by the share thread, read by any other. */
    private final Map<Name, PullLinkDriver> links = new ConcurrentHashMap<>();

    private final Map<ByteString, ShareGarbageCollectionLoop> collectionLoops = new HashMap<>();
    private final PageMemory pageMemory = new PageMemory(SiteMemory.OF_PROCESS, links::size);
    private long examinedNanos = System.nanoTime();

    /** Set by the closing thread, read by the share thread. */
    private volatile boolean closed;

    private record Name(ByteString prefix, String peer) {}

    /** @param maxClockDrift how much the rate of the monotonic clock may be off, as a fraction */
    public ShareLinkSupervisor(LocalSharingNode node, SiteAccess access, EventLoops loops, double maxClockDrift) {
        this.node = node;
        this.access = access;
        this.loops = loops;
        this.clock = new StalenessBound(maxClockDrift);
    }

    /** Called by the clock thread on each tick. */
    public void onTick() {
        if ((!links.isEmpty() || !served().isEmpty()) && tickQueued.compareAndSet(false, true)) {
            execute(this::tick);
        }
    }

    private List<Share> served() {
        return !closed && node.leads() ? node.shares() : List.of();
    }

    private void execute(Runnable task) {
        thread.execute(DaemonThreads.loggingFailure(LOG, "the work for a shared prefix failed", () -> {
            if (!closed) {
                task.run();
            }
        }));
    }

    private void tick() {
        tickQueued.set(false);
        if (System.nanoTime() - examinedNanos >= EXAMINE_NANOS) {
            examinedNanos = System.nanoTime();
            clock.examine();
        }
        List<Share> shares = served();
        keepLinks(shares);
        links.values().forEach(PullLinkDriver::onTick);
        collectionLoops.keySet().retainAll(shares.stream().map(Share::getPrefix).toList());
        for (Share share : shares) {
            collectionLoops
                    .computeIfAbsent(share.getPrefix(), this::newCollectionLoop)
                    .onTick(share);
        }
    }

    private ShareGarbageCollectionLoop newCollectionLoop(ByteString prefix) {
        return new ShareGarbageCollectionLoop(
                () -> node.isDue(prefix),
                () -> node.propose(Command.newBuilder().setTendShare(prefix)),
                this::execute,
                node.clock()::nanoTime);
    }

    private void keepLinks(List<Share> shares) {
        Set<Name> unlisted = new HashSet<>(links.keySet());
        for (Share share : shares) {
            for (Peer peer : share.getPeersList()) {
                Name name = new Name(share.getPrefix(), peer.getSite());
                if (!unlisted.remove(name)) {
                    links.put(name, open(share, peer));
                }
            }
        }
        unlisted.forEach(name -> Objects.requireNonNull(links.remove(name)).close());
    }

    private PullLinkDriver open(Share share, Peer peer) {
        PeerPullClient pullClient = new PeerPullClient(
                (endpoints, received) -> new SourceClient(endpoints, access, loops, received),
                new EndpointDiscovery(access, loops));
        return new PullLinkDriver(
                new PullLinkDriver.Setup(node, this::execute, clock, pageMemory, access), pullClient, share, peer);
    }

    /** Passes the endpoints that a peer has announced to its link. Any thread may call. */
    public void onAnnounced(PullRequest request) {
        PullLinkDriver link = links.get(new Name(request.getPrefix(), request.getSite()));
        if (link != null) {
            link.onAnnounced(request.getEndpointsList());
        }
    }

    /** Returns the state of the link to a peer, or empty if this node keeps no such link. Any thread may call. */
    public Optional<PeerLink> status(ByteString prefix, String peer) {
        return Optional.ofNullable(links.get(new Name(prefix, peer))).map(PullLinkDriver::status);
    }

    /** Returns the states of a prefix's links, in the order of its peers. Any thread may call. */
    public List<PeerLink> status(ByteString prefix) {
        return node.shares().stream()
                .filter(share -> share.getPrefix().equals(prefix))
                .flatMap(share -> share.getPeersList().stream())
                .map(peer -> status(prefix, peer.getSite())
                        .orElseGet(() ->
                                PeerLink.newBuilder().setSite(peer.getSite()).build()))
                .toList();
    }

    /**
     * Asks another member for the status of its links, and adds the duration of that call to their staleness bounds.
     */
    public CompletableFuture<List<PeerLink>> askElsewhere(Supplier<CompletableFuture<List<PeerLink>>> question) {
        StalenessBound.Timestamp asked = clock.timestamp();
        return question.get()
                .thenApply(response -> response.stream()
                        .map(link -> LinkStatusSnapshot.aged(link, asked.ageMillis()))
                        .toList());
    }

    /** Closes the connections, and waits until the share thread no longer reads the state. */
    @Override
    public void close() {
        closed = true;
        if (thread.getTaskCount() > 0) {
            thread.execute(() -> keepLinks(List.of()));
        }
        thread.shutdown();
        try {
            thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
