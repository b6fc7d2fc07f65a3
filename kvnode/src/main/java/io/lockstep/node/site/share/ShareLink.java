package io.lockstep.node.site.share;

import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.state.share.Moves;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link LinkCore} decides for one prefix and one peer. It runs on the share thread. */
final class ShareLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShareLink.class);

    private final Setup setup;
    private final PeerConnection connection;
    private final LinkHealth health;
    private final LinkCore core;

    private final Detours detours = new Detours();

    /** The last failure at the recorded endpoints. */
    private @Nullable Trouble atHome;

    private Share share;
    private Peer peer;
    private boolean closed;

    /** Written by the share thread, read by any other. */
    private volatile LinkReport report;

    /** @param clock measures the age of a request, which becomes the link's staleness bound */
    record Setup(SharingSite site, Executor thread, StalenessBound clock) {}

    ShareLink(Setup setup, PeerConnection connection, Share share, Peer peer) {
        long nowNanos = System.nanoTime();
        this.setup = setup;
        this.connection = connection;
        this.share = share;
        this.peer = peer;
        this.health = new LinkHealth(nowNanos);
        this.core = new LinkCore(share, peer, health, nowNanos);
        this.report = core.report(nowNanos);
    }

    void onTick() {
        handle(nowNanos -> {});
    }

    /** Any thread may call. */
    void onAnnounced(List<String> endpoints) {
        detours.onAnnounced(endpoints);
    }

    /** Passes the newest record and then the event to the core, and starts whatever is due after that. */
    private void handle(LongConsumer event) {
        if (closed) {
            return;
        }
        long nowNanos = System.nanoTime();
        boolean isListed = readRecord();
        core.onRecord(share, peer, nowNanos);
        event.accept(nowNanos);
        if (isListed && setup.site().leads()) {
            connection.use(detours.current().isEmpty() ? peer.getEndpointsList() : detours.current());
            core.nextMerge(nowNanos, setup.site().clock().wallMillis()).ifPresent(this::merge);
            core.nextPull(nowNanos, setup.clock().mark()::ageMillis).ifPresent(this::pull);
        }
        health.nextLogLine(nowNanos).ifPresent(this::log);
        report = core.report(nowNanos);
    }

    /** @return false if the prefix or the peer is gone, so that the next tick closes this link */
    private boolean readRecord() {
        for (Share each : setup.site().shares()) {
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

    private void pull(PullRequest request) {
        List<String> detour = detours.current();
        var unused = connection
                .pull(setup.site().introduced(request))
                .whenComplete((page, failure) -> later(nowNanos -> {
                    if (failure == null) {
                        detours.onPage();
                        core.onPage(
                                page.toBuilder()
                                        .clearFoundAt()
                                        .addAllFoundAt(detour)
                                        .build(),
                                nowNanos);
                    } else {
                        core.onPullFailed(troubleOf(failure, nowNanos), nowNanos);
                    }
                }));
    }

    /** If a fallback endpoint fails too, the operator needs the failure at the recorded endpoints instead. */
    private Trouble troubleOf(Throwable failure, long nowNanos) {
        Trouble trouble = Troubles.ofPull(peer, failure);
        if (!detours.current().isEmpty()) {
            detours.onDetourFailed();
            return Troubles.isPeersRefusal(failure) ? trouble : Objects.requireNonNull(atHome);
        }
        atHome = trouble;
        if (Moves.arePossible(share) && (trouble.stops() || health.hasLasted(nowNanos))) {
            detours.onPeerGone(peer, Troubles.leadingSite(failure));
        }
        return trouble;
    }

    private void merge(Page page) {
        var unused = setup.site()
                .propose(Command.newBuilder().setMergePage(page))
                .whenComplete((done, failure) -> later(nowNanos -> {
                    if (failure == null) {
                        core.onMerged();
                    } else {
                        core.onMergeFailed(Troubles.ofMerge(peer, failure), nowNanos);
                    }
                }));
    }

    private void later(LongConsumer event) {
        setup.thread().execute(() -> handle(event));
    }

    private void log(LinkHealth.LogLine line) {
        String prefix = PrefixText.of(share.getPrefix());
        if (line.warns()) {
            LOG.warn("shared prefix \"{}\" gets no changes from site {}: {}", prefix, peer.getSite(), line.text());
        } else {
            LOG.info("shared prefix \"{}\" gets changes from site {}: {}", prefix, peer.getSite(), line.text());
        }
    }

    /** Any thread may call. */
    PeerLink status() {
        return report.read(connection.receivedBytes());
    }

    @Override
    public void close() {
        closed = true;
        connection.close();
    }
}
