package io.lockstep.client.internal.share;

import io.grpc.Status;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.call.Failure;
import io.lockstep.client.internal.share.MeshPlan.Refused;
import io.lockstep.client.internal.share.MeshPlan.Step;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Asks all sites of a prefix for their state, sends them what {@link MeshPlan} has decided, and waits for the links.
 * Runs on a thread of its own, which it blocks.
 */
public final class ShareSetup {
    private static final int FEATURE_LEVEL = 3;

    /**
     * How long a stopped link or a low feature level may be left over from an earlier moment. After that, the setup
     * fails without waiting for its timeout.
     */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** One of the two sites, and the way to connect to its peers. */
    public record Entry(Caller caller, Function<List<Endpoint>, Visit> connect) {}

    /** A connection to a further peer, which the setup closes. */
    public record Visit(Caller caller, Runnable close) {}

    private final Wish wish;
    private final Entry here;
    private final Entry there;
    private final Map<String, Caller> callersByLabel = new HashMap<>();
    private final List<Visit> visits = new ArrayList<>();
    private final CompletableFuture<ShareStatus> done = new CompletableFuture<>();
    private boolean changed;

    public ShareSetup(Wish wish, Entry here, Entry there) {
        this.wish = wish;
        this.here = here;
        this.there = there;
    }

    /** Starts the setup. The result is the prefix at this site. */
    public CompletableFuture<ShareStatus> start() {
        here.caller().listening().execute(() -> {
            try {
                done.complete(run());
            } catch (Refused refused) {
                fail(here.caller().refusal(Status.Code.FAILED_PRECONDITION, String.valueOf(refused.getMessage())));
            } catch (ClientException failed) {
                fail(failed);
            } catch (RuntimeException unexpected) {
                done.completeExceptionally(unexpected);
            } finally {
                visits.forEach(visit -> visit.close().run());
            }
        });
        return done;
    }

    private ShareStatus run() {
        SiteFacts ours = inspect("this site", here.caller(), wish.here().urls());
        SiteFacts theirs =
                inspect("the other site", there.caller(), wish.there().urls());
        List<SiteFacts> sites = new ArrayList<>(List.of(ours, theirs));
        addPeers(sites, ours, here);
        addPeers(sites, theirs, there);
        List<Step> steps = new MeshPlan(wish, ours, theirs, sites.subList(2, sites.size())).steps();
        steps.forEach(this::join);
        awaitLinks(steps);
        return again(ours).status().orElseThrow(() -> new Refused("somebody has unshared the prefix at this site"));
    }

    private void addPeers(List<SiteFacts> sites, SiteFacts site, Entry entry) {
        for (Peer peer : site.peers()) {
            if (sites.stream().anyMatch(known -> !known.equals(site) && known.is(peer, site))) {
                continue;
            }
            Visit visit = entry.connect()
                    .apply(peer.getEndpointsList().stream().map(Endpoint::parse).toList());
            visits.add(visit);
            String remove = "\"kv site unshare " + wish.prefix().toStringUtf8() + " --peer " + peer.getSite() + "\"";
            String label = "the peer " + peer.getSite() + " of " + site.label();
            try {
                sites.add(inspect(label, visit.caller(), peer.getEndpointsList()));
            } catch (ClientException failed) {
                throw new Refused(label + " must take part, but could not be asked (" + failed.getMessage()
                        + "): if it is gone, remove it with " + remove);
            }
            if (sites.get(sites.size() - 1).share().isEmpty()) {
                throw new Refused(label + " does not share the prefix: share it with that peer first, or remove the"
                        + " peer with " + remove);
            }
        }
    }

    /**
     * Reads a site's state, and refuses a site that can't share.
     *
     * @param urls empty for the client URLs that its members advertise
     */
    private SiteFacts inspect(String label, Caller caller, List<String> urls) {
        callersByLabel.put(label, caller);
        try {
            SiteRecord record = Blocking.await(() -> caller.localRead(
                            SitesGrpc.getStatusMethod(),
                            SiteStatusRequest.newBuilder().setLinearizable(true).build()))
                    .getRecord();
            if (record.getRole() != SiteRecord.Role.LEADS) {
                throw new Refused(label + " is a standby or has been superseded, so it accepts no writes: share the"
                        + " prefix with the site that leads");
            }
            SiteFacts facts = read(label, urls.isEmpty() ? advertised(caller) : urls);
            awaitLevel(label, caller);
            return facts;
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.UNIMPLEMENTED) {
                throw new Refused(label + " can't share a prefix: it is an etcd, or a Lockstep older than 0.3.0,"
                        + " or the address is not that of a client port");
            }
            throw failed;
        }
    }

    /** Refuses a site with old members. The members of a new cluster need a moment to publish their level. */
    private void awaitLevel(String label, Caller caller) {
        long startNanos = System.nanoTime();
        while (Blocking.await(() ->
                                caller.localRead(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()))
                        .getKnownFeatureLevel()
                < FEATURE_LEVEL) {
            if (System.nanoTime() - startNanos > SETTLE_NANOS) {
                throw new Refused(label + " has members older than 0.3.0, or members that have never started: upgrade"
                        + " or start them first");
            }
            pause();
        }
    }

    private static List<String> advertised(Caller caller) {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        return Blocking.await(() -> caller.localRead(ClusterGrpc.getMemberListMethod(), request))
                .getMembersList()
                .stream()
                .flatMap(member -> member.getClientURLsList().stream())
                .toList();
    }

    private SiteFacts again(SiteFacts site) {
        return read(site.label(), site.urls());
    }

    private SiteFacts read(String label, List<String> urls) {
        ShareStatusRequest request =
                ShareStatusRequest.newBuilder().setProbePrefix(wish.prefix()).build();
        return new SiteFacts(
                label,
                wish.prefix(),
                urls,
                Blocking.await(() -> callerOf(label).localRead(SharesGrpc.getStatusMethod(), request)));
    }

    private Caller callerOf(String label) {
        return Objects.requireNonNull(callersByLabel.get(label));
    }

    private void join(Step step) {
        checkNotCancelled();
        ChangeShareRequest request = ChangeShareRequest.newBuilder()
                .setPrefix(wish.prefix())
                .setJoin(step.join())
                .build();
        var unused = Blocking.await(() -> callerOf(step.site().label()).write(SharesGrpc.getChangeMethod(), request));
        changed = true;
    }

    private void awaitLinks(List<Step> steps) {
        long startNanos = System.nanoTime();
        for (Step step : steps) {
            for (Peer peer : step.join().getPeersList()) {
                awaitLink(step, peer.getSite(), startNanos);
            }
        }
    }

    private void awaitLink(Step step, String peer, long startNanos) {
        while (true) {
            SiteFacts site = again(step.site());
            Optional<String> problem = site.problemWith(peer);
            if (problem.isEmpty()) {
                return;
            }
            long waitedNanos = System.nanoTime() - startNanos;
            if (waitedNanos > wish.timeout().toNanos() || (site.isStopped(peer) && waitedNanos > SETTLE_NANOS)) {
                throw new Refused("the link of site " + step.join().getSite() + " to " + peer + " does not work: "
                        + problem.get());
            }
            pause();
        }
    }

    private void pause() {
        LockSupport.parkNanos(Channels.PAUSE_NANOS);
        checkNotCancelled();
    }

    private void checkNotCancelled() {
        if (done.isCancelled()) {
            throw new CancellationException();
        }
    }

    /** Ends the setup. Once a site has changed, every failure is an unknown outcome. */
    private void fail(ClientException failed) {
        if (!changed && !(failed instanceof UnknownOutcome)) {
            done.completeExceptionally(failed);
            return;
        }
        String text = "the setup is incomplete; remove the cause, and repeat it: " + failed.getMessage();
        done.completeExceptionally(Failure.unknown(failed.code(), text).toException(failed.made()));
    }
}
