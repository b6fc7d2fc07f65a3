package io.lockstep.node.site.role;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.site.rules.OperatorAdvice;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteLeaseFence;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Guards against split brain between sites: it stops this site from serving after a failover to another one. While the
 * site leads, each member polls the sites that the record names ({@link RemoteSitePoller}): before its first write or
 * linearizable read, and then once a second.
 *
 * <p>While none of them is reachable, the site continues to serve, unless a {@link SiteLeaseFence} is set.
 */
public final class SiteLeadershipGuard implements AutoCloseable {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LocalSiteContext self;
    private final RemoteSiteClients others;
    private final LongFunction<? extends CompletableFuture<?>> catchUp;
    private final SiteLeaseFence fence;

    /** This field and the next two are guarded by this: the clock thread and clients' calls both start polls. */
    private final Map<Site, RemoteSitePoller> peers = new HashMap<>();

    private long askedNanos = System.nanoTime();
    private boolean closed;

    /**
     * Whether this member has completed its first check of the other sites. Set by the thread that completes that
     * check, read by the threads of all calls.
     */
    private volatile boolean checked;

    /**
     * @param catchUp takes a deadline, and completes once this member has applied everything committed before the call;
     *     fails without a leader. Only then is the member's record current
     */
    public SiteLeadershipGuard(
            LocalSiteContext self, RemoteSiteClients others, LongFunction<? extends CompletableFuture<?>> catchUp) {
        this.self = self;
        this.others = others;
        this.catchUp = catchUp;
        this.fence = new SiteLeaseFence(self.setup().lease().toMillis());
    }

    /**
     * Runs the work, but only after this member's first check of the other sites. That check waits until the member has
     * caught up with the log, and then up to 2 s for their responses.
     */
    public <T> CompletableFuture<T> afterFirstCheck(long deadlineNanos, Supplier<CompletableFuture<T>> work) {
        return checked
                ? work.get()
                : catchUp.apply(deadlineNanos)
                        .thenCompose(there -> firstCheck())
                        .thenCompose(done -> work.get());
    }

    private CompletableFuture<?> firstCheck() {
        return checked ? CompletableFuture.completedFuture(null) : askAll().thenRun(() -> checked = true);
    }

    /**
     * Runs a write to keys or leases. With a site lease, the standbys' confirmations must be valid before and after it.
     */
    public <T> CompletableFuture<T> write(long deadlineNanos, Supplier<CompletableFuture<T>> write) {
        if (!fence.isOn()) {
            return afterFirstCheck(deadlineNanos, write);
        }
        return afterFirstCheck(
                deadlineNanos,
                () -> confirmed().thenCompose(done -> {
                    SiteRecord before = others.record();
                    return write.get().thenApply(result -> {
                        long nowNanos = System.nanoTime();
                        if (fence.unconfirmed(before, nowNanos) != null
                                || fence.unconfirmed(others.record(), nowNanos) != null) {
                            throw new KvException.Unknown(KvError.TIMEOUT);
                        }
                        return result;
                    });
                }));
    }

    /**
     * Returns a future that completes when a linearizable read may proceed. It waits for {@code gate}, for the first
     * check of the other sites and, with a site lease, for the standbys' confirmations.
     */
    public CompletableFuture<?> read(CompletableFuture<?> gate) {
        if (checked && !fence.isOn()) {
            return gate;
        }
        return gate.thenCompose(open -> firstCheck())
                .thenCompose(done -> confirmed())
                .thenRun(() -> {
                    SiteRecord record = others.record();
                    if (record.getRole() == Role.SUPERSEDED) {
                        SiteRefusal.requireLeading(record);
                    }
                });
    }

    private CompletableFuture<?> confirmed() {
        if (unconfirmed() == null) {
            return CompletableFuture.completedFuture(null);
        }
        return askAll().thenRun(() -> {
            Site standby = unconfirmed();
            if (standby != null) {
                throw new KvException.Failed(KvError.SITE_UNCONFIRMED, RemoteSiteDescriptions.name(standby));
            }
        });
    }

    private @Nullable Site unconfirmed() {
        return fence.unconfirmed(others.record(), System.nanoTime());
    }

    /** Called by the clock thread on each tick. */
    public synchronized void onTick(long nowNanos) {
        if (nowNanos - askedNanos >= EVERY_NANOS) {
            askedNanos = nowNanos;
            askAll();
        }
    }

    private synchronized CompletableFuture<Void> askAll() {
        SiteRecord record = others.record();
        List<Site> named = record.getRole() == Role.LEADS && !closed ? SiteRecords.sitesKnownTo(record) : List.of();
        for (Site gone : List.copyOf(peers.keySet())) {
            if (!named.contains(gone)) {
                Objects.requireNonNull(peers.remove(gone)).close();
            }
        }
        long nowNanos = System.nanoTime();
        return CompletableFuture.allOf(named.stream()
                .filter(site -> !endpointsOf(site).isEmpty())
                .map(site -> peers.computeIfAbsent(site, this::connect).ask(nowNanos))
                .toArray(CompletableFuture[]::new));
    }

    private RemoteSitePoller connect(Site site) {
        return new RemoteSitePoller(self, fence, site, others.clientOf(endpointsOf(site)));
    }

    /** An operator gave the endpoints of a guarded former source. All others may have been discovered. */
    private List<String> endpointsOf(Site site) {
        return site.getGuarded() && site.equals(others.record().getFormerSource())
                ? callable(site)
                : others.usable(callable(site));
    }

    /** The record also holds endpoints that another site has reported, and those may be invalid. */
    private static List<String> callable(Site site) {
        return SourceClient.callable(SiteEndpoints.current(site));
    }

    private synchronized List<RemoteSitePoller.PollResult> seen() {
        return others.record().getRole() == Role.LEADS
                ? peers.values().stream().map(RemoteSitePoller::pollResult).toList()
                : List.of();
    }

    /** Whether this site leads, and knows of another one that accepts writes too. */
    public boolean hasCompetingLeader() {
        return seen().stream().anyMatch(RemoteSitePoller.PollResult::leadsToo);
    }

    /** Whether this site refuses requests because a standby's confirmation is missing: see {@link SiteLeaseFence}. */
    public boolean isFenced() {
        return unconfirmed() != null;
    }

    /** Returns a line for the operator of a leading site, or an empty string if all is well. */
    public String problem() {
        Optional<Site> skipped = skippedStandby();
        if (skipped.isPresent() && !hasCompetingLeader()) {
            return "this site can't check whether its standby has taken over: "
                    + TlsPolicy.skipped(callable(skipped.get()))
                    + "; let the standby's members advertise https:// URLs";
        }
        Site standby = unconfirmed();
        if (standby != null) {
            return OperatorAdvice.ofFence(self.state(), standby);
        }
        return seen().stream()
                .filter(pollResult -> !pollResult.problem().isEmpty())
                .max(Comparator.comparing(RemoteSitePoller.PollResult::leadsToo))
                .map(RemoteSitePoller.PollResult::problem)
                .orElse("");
    }

    private Optional<Site> skippedStandby() {
        SiteRecord record = others.record();
        return record.getStandbysList().stream()
                .filter(standby -> record.getRole() == Role.LEADS)
                .filter(standby ->
                        endpointsOf(standby).isEmpty() && !callable(standby).isEmpty())
                .findFirst();
    }

    @Override
    public synchronized void close() {
        closed = true;
        askAll();
    }
}
