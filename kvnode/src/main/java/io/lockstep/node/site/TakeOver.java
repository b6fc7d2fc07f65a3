package io.lockstep.node.site;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.site.SiteLeasesRequest;
import io.lockstep.proto.site.SiteLeasesResponse;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The second half of a planned switch: this site starts to lead, and nothing is lost.
 *
 * <p>The source has yielded: it follows this site, in a higher epoch than this site's. Neither site accepts writes, so
 * the source's newest revision is final. Once this site has applied that revision, it may lead in the source's epoch.
 * Any member can make this check, and several may do so at once: the first command wins, and the others are rejected.
 */
public final class TakeOver {
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final long PAUSE_MILLIS = 20;

    private final ThisSite self;
    private final FollowedSite others;
    private final StoppedEtcd etcd;

    public TakeOver(ThisSite self, FollowedSite others) {
        this.self = self;
        this.others = others;
        this.etcd = new StoppedEtcd(self);
    }

    /**
     * The final state of a source that has stopped writing.
     *
     * @param revision the source's last revision
     * @param record the source's record; the default record for an etcd
     * @param follower the source's cluster id, as it now follows this site; 0 for an etcd, which can't follow
     * @param leases the source's leases that have no keys
     */
    record Yielded(long revision, SiteRecord record, long follower, List<SourceLease> leases) {}

    /**
     * Waits until this site has all of the source's changes.
     *
     * @return the change to propose; fails with {@link KvException.Rejected} SITE_REFUSED if the source has not yielded
     *     to this site, or with {@link KvException.Failed} if the source is unreachable or the deadline passes
     */
    public CompletableFuture<SetSite> prepare(long deadlineNanos) {
        SiteRecord site = self.record();
        if (site.getRole() == Role.LEADS) {
            return CompletableFuture.completedFuture(ThisSite.NO_CHANGE);
        }
        if (site.getRole() == Role.SUPERSEDED) {
            return OtherSite.refused(
                    OtherSite.name(site.getSource()) + " has taken over from this site: follow it first");
        }
        return others.client()
                .map(source -> ask(source, site, deadlineNanos))
                .orElseGet(() -> CompletableFuture.failedFuture(new KvException.Failed(KvError.SOURCE_UNREACHABLE)));
    }

    private CompletableFuture<SetSite> ask(SourceClient source, SiteRecord site, long deadlineNanos) {
        return source.call(SitesGrpc.getLeasesMethod(), SiteLeasesRequest.getDefaultInstance(), ANSWER)
                .handle((answer, failure) -> {
                    if (failure == null) {
                        return decide(source, site, answer, deadlineNanos);
                    }
                    if (!isSame(self.record(), site)) {
                        return prepare(deadlineNanos); // another call was faster, and the client is closed
                    }
                    return SourceClient.codeOf(failure) == Status.Code.UNIMPLEMENTED
                            ? etcd.stopped(source, deadlineNanos)
                                    .thenCompose(last -> complete(last, site, deadlineNanos))
                            : CompletableFuture.<SetSite>failedFuture(unreachable(failure));
                })
                .thenCompose(Function.identity());
    }

    static KvException unreachable(Throwable failure) {
        return new KvException.Failed(KvError.SOURCE_UNREACHABLE, OtherSite.reason(failure));
    }

    private CompletableFuture<SetSite> decide(
            SourceClient source, SiteRecord site, SiteLeasesResponse answer, long deadlineNanos) {
        OtherSite other = new OtherSite(
                answer.getHeader().getClusterId(), answer.getHeader().getRevision(), answer.getRecord(), false);
        if (other.hasYieldedTo(self.clusterId(), site.getEpoch())) {
            List<SourceLease> leases = answer.getLeasesList().stream()
                    .map(lease -> SourceLease.newBuilder()
                            .setId(lease.getId())
                            .setTtl(lease.getTtl())
                            .build())
                    .toList();
            return complete(
                    new Yielded(other.revision(), other.record(), other.clusterId(), leases), site, deadlineNanos);
        }
        if (!other.leads() && !other.follows(self.clusterId())) {
            return OtherSite.refused("the site that this one follows does not lead: " + other.whoLeadsIt());
        }
        // The member that answered may lag behind, so a linearizable call checks whether the source still leads.
        return source.newest(ANSWER)
                .handle((newest, notLeading) -> {
                    if (newest != null) {
                        return OtherSite.<SetSite>refused("the site that this one follows still takes writes: have it"
                                + " yield first, as \"kv site switch\" does");
                    }
                    return later(deadlineNanos, "the source is just changing", () -> prepare(deadlineNanos));
                })
                .thenCompose(Function.identity());
    }

    private static boolean isSame(SiteRecord now, SiteRecord before) {
        return now.getRole() == before.getRole() && now.getEpoch() == before.getEpoch();
    }

    /** Waits for the source's last revision to be applied here, then returns the change that makes this site lead. */
    private CompletableFuture<SetSite> complete(Yielded last, SiteRecord site, long deadlineNanos) {
        SiteRecord now = self.record();
        if (!isSame(now, site)) {
            return prepare(deadlineNanos);
        }
        long missing = last.revision() - self.revision();
        if (missing < 0) {
            return OtherSite.refused("this site has " + -missing + " revisions that its source lacks");
        }
        if (missing > 0 || now.getCopiedRevision() > 0 || now.getCopyFirst()) {
            return later(
                    deadlineNanos,
                    missing + " revisions of the source are not here yet",
                    () -> complete(last, site, deadlineNanos));
        }
        Lead.Builder lead = Lead.newBuilder()
                .setEpoch(Math.max(last.record().getEpoch(), now.getEpoch() + 1))
                .addAllLeases(last.leases())
                .setAllLeases(true);
        if (last.follower() != 0) {
            lead.setStandby(now.getSource().toBuilder().setClusterId(last.follower()))
                    .setYielded(last.record());
        }
        return CompletableFuture.completedFuture(
                ThisSite.changeOf(now).setLead(lead).build());
    }

    /** Tries again after a short pause, if there is time. */
    private <T> CompletableFuture<T> later(long deadlineNanos, String missing, Supplier<CompletableFuture<T>> next) {
        if (deadlineNanos - System.nanoTime() < TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.SITE_NOT_READY, missing));
        }
        return CompletableFuture.supplyAsync(next, self.after(PAUSE_MILLIS)).thenCompose(Function.identity());
    }
}
