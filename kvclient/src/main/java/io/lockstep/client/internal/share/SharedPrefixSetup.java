package io.lockstep.client.internal.share;

import io.grpc.Status;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.MemberListRequest;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.share.ShareSetupPlanner.Refused;
import io.lockstep.client.internal.share.ShareSetupPlanner.Step;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.share.Terms;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.text.ShellQuoting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Asks all sites of a prefix for their state, sends them what {@link ShareSetupPlanner} has decided, and waits for the links.
 * Runs on a thread of its own, which it blocks.
 */
public final class SharedPrefixSetup {
    /** The TTL of an empty lease that tells two clusters apart. */
    private static final long PROBE_SECONDS = 60;

    /**
     * How long a stopped link or a member without URLs may just be outdated status. If it lasts longer, the setup fails
     * without waiting for its timeout.
     */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** One of the two sites, and a function that connects to its peers. */
    public record Entry(RpcCaller caller, Function<List<Endpoint>, PeerConnection> connect) {}

    /** A connection to a further peer, which the setup closes. */
    public record PeerConnection(RpcCaller caller, Runnable close) {}

    private final ShareSetupRequest setupRequest;
    private final Entry here;
    private final Map<String, RpcCaller> callersByLabel = new HashMap<>();
    private final List<PeerConnection> visits = new ArrayList<>();
    private final CompletableFuture<ShareStatus> done = new CompletableFuture<>();
    private boolean changed;

    public SharedPrefixSetup(ShareSetupRequest setupRequest, Entry here) {
        this.setupRequest = setupRequest;
        this.here = here;
    }

    /**
     * Starts the setup. The result is the prefix at this site.
     *
     * @param saver gets the revision at which this site has the keys that a copy replaces
     */
    public CompletableFuture<ShareStatus> connect(Entry there, LongConsumer saver) {
        return start(() -> run(there, saver));
    }

    /** Sets the rule and the retention at all sites of the prefix: as requested, or else as they are at this site. */
    public CompletableFuture<ShareStatus> changeSettings() {
        return start(this::runChange);
    }

    private CompletableFuture<ShareStatus> start(Supplier<SiteSharingStatus> work) {
        here.caller().listenerExecutor().execute(() -> {
            try {
                done.complete(again(work.get())
                        .status()
                        .orElseThrow(() -> new Refused("somebody has unshared the prefix at this site")));
            } catch (Refused refused) {
                fail(here.caller().refusal(Status.Code.FAILED_PRECONDITION, String.valueOf(refused.getMessage())));
            } catch (ClientException failed) {
                fail(failed);
            } catch (RuntimeException unexpected) {
                done.completeExceptionally(unexpected);
            } finally {
                visits.forEach(peerConnection -> peerConnection.close().run());
            }
        });
        return done;
    }

    private SiteSharingStatus run(Entry there, LongConsumer saver) {
        SiteSharingStatus ours =
                inspect("this site", here.caller(), setupRequest.here().urls());
        SiteSharingStatus theirs =
                inspect("the other site", there.caller(), setupRequest.there().urls());
        if (ours.clusterId() == theirs.clusterId() && isSameCluster(there.caller())) {
            throw new Refused("both sides are the same cluster, " + Long.toHexString(ours.clusterId())
                    + ": --endpoints or --site selects the site at which the command runs, and --with the other one");
        }
        List<SiteSharingStatus> sites = new ArrayList<>(List.of(ours, theirs));
        addPeers(sites, ours, here);
        addPeers(sites, theirs, there);
        List<Step> steps = new ShareSetupPlanner(setupRequest, ours, theirs, sites.subList(2, sites.size())).steps();
        long savedRevision = ours.response().getHeader().getRevision();
        if (steps.stream().anyMatch(step -> step.join().getKeys() == Join.Keys.COPY)) {
            saver.accept(savedRevision);
        }
        for (Step step : steps) {
            long revision = join(step);
            if (step.join().getKeys() == Join.Keys.COPY && revision != savedRevision) {
                saver.accept(revision);
            }
        }
        awaitLinks(sites);
        return ours;
    }

    /** Clusters that were bootstrapped with equal settings have equal ids, but don't see each other's leases. */
    private boolean isSameCluster(RpcCaller there) {
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(PROBE_SECONDS).build();
        BlockingCallAdapter.await(() -> here.caller().write(LeaseGrpc.getLeaseGrantMethod(), grant));
        LeaseTimeToLiveRequest ttlRequest =
                LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        return BlockingCallAdapter.await(() -> there.localRead(LeaseGrpc.getLeaseTimeToLiveMethod(), ttlRequest))
                        .getTTL()
                >= 0;
    }

    private SiteSharingStatus runChange() {
        SiteSharingStatus ours = inspect("this site", here.caller(), List.of());
        Share share = ours.share()
                .orElseThrow(() -> new Refused("this site does not share "
                        + setupRequest.prefix().toStringUtf8() + ": to start that, name the other site with --with"));
        ours.requireLinksOn();
        List<SiteSharingStatus> sites = new ArrayList<>(List.of(ours));
        addPeers(sites, ours, here);
        sites.stream()
                .skip(1)
                .filter(site -> site.peer(share.getSite()).isEmpty())
                .findFirst()
                .ifPresent(site -> {
                    throw new Refused(site.label() + " has expelled this site: first share the prefix with it again");
                });
        Terms.Builder terms = Terms.newBuilder()
                .setRule(Objects.requireNonNullElse(setupRequest.rule(), share.getRule()))
                .setRetentionMillis(
                        setupRequest.retentionMillis() > 0
                                ? setupRequest.retentionMillis()
                                : share.getRetentionMillis());
        sites.forEach(site -> change(site, ChangeShareRequest.newBuilder().setTerms(terms)));
        awaitLinks(sites);
        return ours;
    }

    private void addPeers(List<SiteSharingStatus> sites, SiteSharingStatus site, Entry entry) {
        for (Peer peer : site.peers()) {
            if (sites.stream().anyMatch(known -> !known.equals(site) && known.is(peer, site))) {
                continue;
            }
            String remove = "\"kv site unshare " + ShellQuoting.of(setupRequest.prefix()) + " --peer "
                    + ShellQuoting.of(peer.getSite()) + "\"";
            String label = "the peer " + peer.getSite() + " of " + site.label();
            List<String> urls = usable(entry.caller(), peer.getEndpointsList(), label + " must take part");
            PeerConnection peerConnection =
                    entry.connect().apply(urls.stream().map(Endpoint::parse).toList());
            visits.add(peerConnection);
            try {
                sites.add(inspect(label, peerConnection.caller(), peer.getEndpointsList()));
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
    private SiteSharingStatus inspect(String label, RpcCaller caller, List<String> urls) {
        callersByLabel.put(label, caller);
        try {
            SiteRecord record = BlockingCallAdapter.await(() -> caller.localRead(
                            SitesGrpc.getStatusMethod(),
                            SiteStatusRequest.newBuilder().setLinearizable(true).build()))
                    .getRecord();
            if (record.getRole() != SiteRecord.Role.LEADS) {
                throw new Refused(label + " is a standby or has been superseded, so it accepts no writes: share the"
                        + " prefix with the site that leads");
            }
            SiteSharingStatus status = read(label, urls);
            return urls.isEmpty()
                    ? read(label, usable(caller, awaitAdvertised(caller), label + " must be reachable for its peers"))
                    : status;
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.UNIMPLEMENTED) {
                throw new Refused(
                        label + " can't share a prefix: it is an etcd, or the address is not that of a client port");
            }
            throw failed;
        }
    }

    /** Leaves out the discovered URLs that would be plain text, and refuses a site that has no other. */
    private static List<String> usable(RpcCaller caller, List<String> discovered, String need) {
        List<String> usable = caller.balancer().policy().tls().usable(discovered);
        if (usable.isEmpty() && !discovered.isEmpty()) {
            throw new Refused(
                    need + ", but " + TlsPolicy.skipped(discovered)
                            + ": give its https:// URLs with --advertise or --their-advertise when you share the prefix with it");
        }
        return usable;
    }

    /** A member publishes its URLs a moment after it begins to serve. */
    private List<String> awaitAdvertised(RpcCaller caller) {
        long startNanos = System.nanoTime();
        List<String> urls = advertised(caller);
        while (urls.isEmpty() && System.nanoTime() - startNanos < SETTLE_NANOS) {
            pause();
            urls = advertised(caller);
        }
        return urls;
    }

    private static List<String> advertised(RpcCaller caller) {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        return BlockingCallAdapter.await(() -> caller.localRead(ClusterGrpc.getMemberListMethod(), request))
                .getMembersList()
                .stream()
                .flatMap(member -> member.getClientURLsList().stream())
                .toList();
    }

    private SiteSharingStatus again(SiteSharingStatus site) {
        return read(site.label(), site.urls());
    }

    private SiteSharingStatus read(String label, List<String> urls) {
        ShareStatusRequest request = ShareStatusRequest.newBuilder()
                .setProbePrefix(setupRequest.prefix())
                .build();
        return new SiteSharingStatus(
                label,
                setupRequest.prefix(),
                urls,
                BlockingCallAdapter.await(() -> callerOf(label).localRead(SharesGrpc.getStatusMethod(), request)));
    }

    private RpcCaller callerOf(String label) {
        return Objects.requireNonNull(callersByLabel.get(label));
    }

    /** Returns the site's revision at the join. If the site's links are off after a restore, this turns them on. */
    private long join(Step step) {
        long revision = change(step.site(), ChangeShareRequest.newBuilder().setJoin(step.join()));
        List<String> off = step.site().peersOff();
        if (!off.isEmpty()) {
            change(
                    step.site(),
                    ChangeShareRequest.newBuilder()
                            .setLinks(SetLinks.newBuilder().addAllSites(off)));
        }
        return revision;
    }

    private long change(SiteSharingStatus site, ChangeShareRequest.Builder change) {
        checkNotCancelled();
        ChangeShareRequest request = change.setPrefix(setupRequest.prefix()).build();
        var response =
                BlockingCallAdapter.await(() -> callerOf(site.label()).write(SharesGrpc.getChangeMethod(), request));
        changed = true;
        return response.getHeader().getRevision();
    }

    /** Waits for the links, unless one is cut. Only a change of the rule or the retention allows a cut link. */
    private void awaitLinks(List<SiteSharingStatus> sites) {
        long startNanos = System.nanoTime();
        List<SiteSharingStatus> joined = sites.stream().map(this::again).toList();
        if (joined.stream().flatMap(site -> site.peers().stream()).noneMatch(Peer::getCut)) {
            joined.forEach(site -> site.peers().forEach(peer -> awaitLink(site, peer.getSite(), startNanos)));
        }
    }

    private void awaitLink(SiteSharingStatus joined, String peer, long startNanos) {
        while (true) {
            SiteSharingStatus site = again(joined);
            Optional<String> problem = site.problemWith(peer);
            if (problem.isEmpty()) {
                return;
            }
            long waitedNanos = System.nanoTime() - startNanos;
            if (waitedNanos > setupRequest.timeout().toNanos()
                    || (site.isStopped(peer) && waitedNanos > SETTLE_NANOS)) {
                throw new Refused("the link of site "
                        + joined.share().orElseThrow().getSite() + " to " + peer + " does not work: " + problem.get());
            }
            pause();
        }
    }

    private void pause() {
        LockSupport.parkNanos(EndpointBalancer.PAUSE_NANOS);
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
        done.completeExceptionally(AttemptFailure.unknown(failed.code(), text).toException(failed.made()));
    }
}
