package io.lockstep.node.site.role;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.StandbyAuthRules;
import io.lockstep.node.site.rules.SuggestedCliCommands;
import io.lockstep.node.site.rules.SwitchoverRules;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteLeasesRequest;
import io.lockstep.proto.site.SiteLeasesResponse;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SitesGrpc;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Prepares the successor's half of a planned switch: see {@link SwitchoverRules}. Any member can do that, and several may
 * do so at once: the first command wins, and the others are rejected.
 */
public final class PlannedSwitchover {
    private static final Duration RESPONSE = Duration.ofSeconds(3);

    /** The most that a lease, and that all the rest, take in the source's response. */
    private static final int LEASE_BYTES = 17;

    private static final int RECORD_BYTES = 256 << 10;

    private final LocalSiteContext self;
    private final RemoteSiteClients others;
    private final SourceUserCopier users;
    private final EtcdQuiescenceWaiter etcd;

    /** The last list of leases, which concurrent attempts share to save memory. Guarded by this: event loops use it. */
    private SoftReference<List<SourceLease>> lastLeases = new SoftReference<>(List.of());

    public PlannedSwitchover(LocalSiteContext self, RemoteSiteClients others, SourceUserCopier users) {
        this.self = self;
        this.others = others;
        this.users = users;
        this.etcd = new EtcdQuiescenceWaiter(self);
    }

    /**
     * The final state of a source that has stopped writing.
     *
     * @param leases the source's leases that have no keys
     */
    record Yielded(SiteState source, List<SourceLease> leases) {}

    /**
     * Waits until this site has all of the source's changes.
     *
     * @return the change to propose; fails with {@link KvException.Rejected} SITE_REFUSED if the source has not yielded
     *     to this site, or with {@link KvException.Failed} if the source is unreachable or the deadline passes
     */
    public CompletableFuture<SetSite> prepare(long deadlineNanos) {
        SiteState here = self.state();
        if (here.leads()) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        if (here.record().getRole() == Role.SUPERSEDED) {
            Site leader = here.record().getSource();
            return RemoteSiteDescriptions.refused(
                    RemoteSiteDescriptions.name(leader) + " has taken over from this site: make it a standby first,"
                            + " with " + SuggestedCliCommands.follow(here.site(), leader, true));
        }
        return others.client()
                .map(source -> ask(source, here, deadlineNanos))
                .orElseGet(() -> CompletableFuture.failedFuture(new KvException.Failed(KvError.SOURCE_UNREACHABLE)));
    }

    private CompletableFuture<SetSite> ask(SourceClient source, SiteState here, long deadlineNanos) {
        // The source has checked that its leases fit, but may have granted more before it yielded.
        StandbyCapacity capacity = self.setup().capacity();
        int maxBytes = Ints.saturatedCast(RECORD_BYTES + LEASE_BYTES * capacity.maxLeasesOfSwitch());
        return source.download(SitesGrpc.getLeasesMethod(), SiteLeasesRequest.getDefaultInstance(), RESPONSE, maxBytes)
                .handle((response, failure) -> {
                    if (failure == null) {
                        return decide(source, here, yielded(response, here), deadlineNanos);
                    }
                    if (!isSame(self.state(), here)) {
                        return prepare(deadlineNanos); // another call changed the role: start over
                    }
                    if (SourceClient.isTooLarge(failure)) {
                        throw capacity.refuseSwitch();
                    }
                    return SourceClient.codeOf(failure) == Status.Code.UNIMPLEMENTED
                            ? fromEtcd(source, here, deadlineNanos)
                            : CompletableFuture.<SetSite>failedFuture(unreachable(failure));
                })
                .thenCompose(Function.identity());
    }

    private CompletableFuture<SetSite> fromEtcd(SourceClient source, SiteState here, long deadlineNanos) {
        // An etcd does not yield, so nobody else checks this site. Either may change during the wait.
        StandbyAuthRules.requireFitToLead(here);
        return etcd.awaitQuiescence(source, deadlineNanos).thenCompose(last -> {
            StandbyAuthRules.requireFitToLead(self.state());
            return here.follows(last.source())
                    ? complete(last, here, deadlineNanos)
                    : RemoteSiteDescriptions.refused(
                            "the etcd that answers is not the one whose changes this site has");
        });
    }

    static KvException unreachable(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException.Rejected refusal
                ? refusal
                : new KvException.Failed(KvError.SOURCE_UNREACHABLE, CallFailureMessages.reason(failure));
    }

    private Yielded yielded(SiteLeasesResponse response, SiteState here) {
        Site site = here.record().getSource().toBuilder()
                .clearProtection()
                .clearGuarded()
                .setClusterId(response.getHeader().getClusterId())
                .build();
        return new Yielded(
                new SiteState(
                        site,
                        response.getHeader().getRevision(),
                        response.getRecord(),
                        SiteFitness.getDefaultInstance(),
                        false),
                leasesOf(response));
    }

    private synchronized List<SourceLease> leasesOf(SiteLeasesResponse response) {
        List<SourceLease> received = Lists.transform(
                response.getLeasesList(),
                lease -> SourceLease.newBuilder()
                        .setId(lease.getId())
                        .setTtl(lease.getTtl())
                        .build());
        List<SourceLease> shared = lastLeases.get();
        if (shared == null || !shared.equals(received)) {
            shared = List.copyOf(received);
            lastLeases = new SoftReference<>(shared);
        }
        return shared;
    }

    private CompletableFuture<SetSite> decide(SourceClient client, SiteState here, Yielded last, long deadlineNanos) {
        SiteState source = last.source();
        if (source.hasYieldedTo(here)) {
            if (source.record().getDeclined()) {
                return complete(last, here, deadlineNanos);
            }
            // Copy the source's users one last time. If that fails, continue with those from the last poll: slightly
            // old users are better than no leading site.
            return users.copy(client)
                    .thenCompose(copied -> complete(last, here, deadlineNanos))
                    .thenCompose(lead -> lead.hasLead()
                            ? afterLastRows(client, lead, deadlineNanos)
                            : CompletableFuture.completedFuture(lead));
        }
        if (!source.leads() && !source.follows(here)) {
            return RemoteSiteDescriptions.refused(
                    "the site that this one follows does not lead: " + RemoteSiteDescriptions.whoLeads(source));
        }
        if (here.hasYieldedTo(source)) {
            return RemoteSiteDescriptions.refused(
                    "this site has yielded to " + source.name() + ", or has aborted the switch");
        }
        // The source reports that it still leads, but the member that answered may lag. Check with a linearizable call.
        return client.head(RESPONSE)
                .handle((head, notLeading) -> head != null
                        ? RemoteSiteDescriptions.<SetSite>refused(
                                "the site that this one follows still accepts writes: make it"
                                        + " yield first, as \"kv site switch\" does")
                        : self.retryLater(
                                deadlineNanos, "the source is changing its role", () -> prepare(deadlineNanos)))
                .thenCompose(Function.identity());
    }

    /**
     * Copies the last rows of the shared prefixes. This site continues the source's sequence numbers, so it needs every
     * row.
     */
    private CompletableFuture<SetSite> afterLastRows(SourceClient client, SetSite lead, long deadlineNanos) {
        return new SourceShareCopier(self, client)
                .copy()
                .thenApply(copied -> lead)
                .exceptionallyCompose(failure -> self.retryLater(
                        deadlineNanos,
                        "the last rows of the shared prefixes have not arrived yet: "
                                + FollowException.describe(failure),
                        () -> prepare(deadlineNanos)));
    }

    private static boolean isSame(SiteState now, SiteState before) {
        return now.record().getRole() == before.record().getRole() && now.epoch() == before.epoch();
    }

    /** Waits for the source's last revision to be applied here, then returns the change that makes this site lead. */
    private CompletableFuture<SetSite> complete(Yielded last, SiteState before, long deadlineNanos) {
        SiteState here = self.state();
        if (!isSame(here, before)) {
            return prepare(deadlineNanos);
        }
        return SwitchoverRules.takeOver(here, last.source(), last.leases(), self.freshTimeline())
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> self.retryLater(
                        deadlineNanos,
                        (last.source().revision() - here.revision()) + " revisions of the source have not arrived yet",
                        () -> complete(last, before, deadlineNanos)));
    }
}
