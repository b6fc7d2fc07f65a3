package io.lockstep.node.site.share;

import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.share.PeerRelocationRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.PullResponse;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link PullLinkStateMachine} decides for one prefix and one peer. It runs on the share thread. */
final class PullLinkDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PullLinkDriver.class);

    private final Setup setup;
    private final PeerPullClient pullClient;
    private final LinkHealth health;
    private final PullLinkStateMachine stateMachine;

    private final PeerEndpointFallback fallback;

    /** The last failure at the recorded endpoints. */
    private @Nullable LinkFailure atHome;

    private Share share;
    private Peer peer;
    private boolean closed;

    /** The pull that is due, but not sent yet. */
    private @Nullable PullRequest due;

    /** Whether the next page is likely to exceed this link's share of the {@link PageMemory}. */
    private boolean needsPermit;

    /** Whether a pull with a permit has ended. The permit is released once its page is gone. */
    private boolean hasUsedPermit;

    /** Written by the share thread, read by any other. */
    private volatile LinkStatusSnapshot status;

    /** What the peer has reported last. Written by the share thread, read by any other. */
    private volatile @Nullable Protection peerProtection;

    /** @param clock measures the age of a request, which becomes the link's staleness bound */
    record Setup(LocalSharingNode node, Executor thread, StalenessBound clock, PageMemory memory, SiteAccess access) {}

    PullLinkDriver(Setup setup, PeerPullClient pullClient, Share share, Peer peer) {
        long nowNanos = System.nanoTime();
        this.setup = setup;
        this.pullClient = pullClient;
        this.fallback = new PeerEndpointFallback(setup.access());
        this.share = share;
        this.peer = peer;
        this.health = new LinkHealth(nowNanos);
        this.stateMachine = new PullLinkStateMachine(share, peer, health, nowNanos);
        this.status = stateMachine.status(nowNanos);
    }

    void onTick() {
        handle(nowNanos -> {});
    }

    /** Any thread may call. */
    void onAnnounced(List<String> endpoints) {
        fallback.onAnnounced(endpoints);
    }

    /** Passes the newest record and then the event to the state machine, and starts whatever is due after that. */
    private void handle(LongConsumer event) {
        if (closed) {
            return;
        }
        long nowNanos = System.nanoTime();
        boolean isListed = readRecord();
        stateMachine.onRecord(share, peer, nowNanos);
        event.accept(nowNanos);
        if (isListed && setup.node().leads()) {
            pullClient.use(fallback.current().isEmpty() ? peer.getEndpointsList() : fallback.current());
            stateMachine.nextMerge(nowNanos, setup.node().clock().wallMillis()).ifPresent(this::merge);
            stateMachine
                    .nextPull(nowNanos, setup.clock().timestamp()::ageMillis)
                    .ifPresent(request -> due = request);
            pullIfDue();
        }
        health.nextLogLine(nowNanos).ifPresent(this::log);
        status = stateMachine.status(nowNanos);
    }

    /** @return false if the prefix or the peer is gone, so that the next tick closes this link */
    private boolean readRecord() {
        for (Share each : setup.node().shares()) {
            if (each.getPrefix().equals(share.getPrefix())) {
                for (Peer listed : each.getPeersList()) {
                    if (listed.getSite().equals(peer.getSite())) {
                        share = each;
                        peer = listed;
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private void pullIfDue() {
        if (hasUsedPermit && !stateMachine.holdsPage()) {
            hasUsedPermit = false;
            setup.memory().release(this);
        }
        PullRequest request = due;
        if (request != null && !hasUsedPermit && (!needsPermit || setup.memory().tryAcquire(this))) {
            due = null;
            pull(request);
        }
    }

    private void pull(PullRequest request) {
        List<String> detour = fallback.current();
        pullClient
                .pull(setup.node().introduced(request), setup.memory().maxPageBytes(needsPermit))
                .whenComplete((response, failure) -> later(nowNanos -> {
                    hasUsedPermit = needsPermit;
                    if (failure == null) {
                        onResponse(response, detour, nowNanos);
                    } else if (!needsPermit && SourceClient.isTooLarge(failure)) {
                        needsPermit = true;
                        due = request;
                    } else {
                        needsPermit = false;
                        stateMachine.onPullFailed(failureOf(failure, nowNanos), nowNanos);
                    }
                }));
    }

    private void onResponse(PullResponse response, List<String> detour, long nowNanos) {
        peerProtection = response.hasProtection() ? response.getProtection() : null;
        Optional<String> exposure = PeerProtectionRules.hold(setup.node().protection(), peer, response);
        if (exposure.isPresent()) {
            needsPermit = false;
            stateMachine.onPullFailed(LinkFailureClassifier.ofExposure(peer, exposure.get()), nowNanos);
        } else {
            onPage(response.getPage(), detour, nowNanos);
        }
    }

    private void onPage(Page page, List<String> detour, long nowNanos) {
        needsPermit =
                !page.getComplete() && page.getSerializedSize() > setup.memory().maxPageBytes(false);
        fallback.onPage();
        boolean mayDiscover = detour.isEmpty()
                && PeerRelocationRules.arePossible(share)
                && page.getClusterId() == peer.getClusterId();
        List<String> foundAt = mayDiscover ? pullClient.discover(peer) : detour;
        stateMachine.onPage(
                page.toBuilder().clearFoundAt().addAllFoundAt(foundAt).build(), nowNanos);
    }

    /** If a fallback endpoint fails too, the operator needs the failure at the recorded endpoints instead. */
    private LinkFailure failureOf(Throwable failure, long nowNanos) {
        LinkFailure linkFailure = LinkFailureClassifier.ofPull(peer, failure);
        if (!fallback.current().isEmpty()) {
            fallback.onFallbackFailed();
            return LinkFailureClassifier.isPeersRefusal(failure) ? linkFailure : Objects.requireNonNull(atHome);
        }
        atHome = linkFailure;
        if (linkFailure.stops()) {
            pullClient.onRefused();
        }
        if (PeerRelocationRules.arePossible(share) && (linkFailure.stops() || health.hasLasted(nowNanos))) {
            fallback.onPeerGone(peer, LinkFailureClassifier.leadingSite(failure));
        }
        return linkFailure;
    }

    private void merge(Page page) {
        setup.node()
                .propose(Command.newBuilder().setMergePage(page))
                .whenComplete((done, failure) -> later(nowNanos -> {
                    if (failure == null) {
                        stateMachine.onMerged();
                    } else {
                        stateMachine.onMergeFailed(LinkFailureClassifier.ofMerge(peer, failure), nowNanos);
                    }
                }));
    }

    private void later(LongConsumer event) {
        setup.thread().execute(() -> handle(event));
    }

    private void log(LinkHealth.LogLine line) {
        String prefix = PrefixFormatter.of(share.getPrefix());
        if (line.warns()) {
            LOG.warn("shared prefix \"{}\" gets no changes from site {}: {}", prefix, peer.getSite(), line.text());
        } else {
            LOG.info("shared prefix \"{}\" gets changes from site {}: {}", prefix, peer.getSite(), line.text());
        }
    }

    /** Any thread may call. */
    PeerLink status() {
        PeerLink link = status.read(pullClient.receivedBytes());
        Protection reported = peerProtection;
        return reported == null
                ? link
                : link.toBuilder().setProtection(reported).build();
    }

    @Override
    public void close() {
        closed = true;
        setup.memory().release(this);
        pullClient.close();
    }
}
