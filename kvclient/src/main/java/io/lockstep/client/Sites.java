package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.site.PlannedSwitchover;
import io.lockstep.client.internal.site.SiteRoleCalls;
import io.lockstep.client.internal.site.SwitchoverAbort;
import io.lockstep.proto.site.DetachSiteRequest;
import io.lockstep.proto.site.FinishUpgradeRequest;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Manages sites, for failover and disaster recovery. A site is a whole cluster; one site accepts writes, and the others
 * follow it revision by revision. "This site" is the site that the client's endpoints belong to. All methods except
 * {@link #status} need a client whose endpoints all belong to one site, and the role root if auth is on. Thread safe;
 * nothing blocks.
 */
public final class Sites {
    private final RpcCaller caller;
    private final SiteRoleCalls calls;

    /** How a site begins to follow another one. */
    public enum FollowOption {
        /**
         * Follow even if this site has changes that the source lacks. Those changes are deleted, so save them first.
         */
        FORCE,
        /**
         * Don't follow yet, but check that {@link #FORCE} would work. If following would delete changes, this site
         * stops accepting writes, so that the operator can save those changes.
         */
        KEEP_CHANGES,
        /** Replicate the source's users and roles from now on. They replace this site's own. */
        WITH_USERS,
        /** Stop replicating the source's users and roles. This site keeps the users and roles that it has. */
        OWN_USERS
    }

    /**
     * How the history of this site relates to the history of another site.
     *
     * @param kind whether either site has changes that the other lacks
     * @param sharedRevision the newest revision up to which both sites have the same changes; 0 if unknown
     * @param proven false if the sites have no timeline in common, so that {@code sharedRevision} comes only from the
     *     other site's record of its promotion
     */
    public record Comparison(Comparison.Kind kind, long sharedRevision, boolean proven) {
        /** The position of this site relative to the other site. */
        public enum Kind {
            /** The other site has every change of this one, and perhaps more. */
            BEHIND,
            /** This site has every change of the other one, and more. */
            AHEAD,
            /** Each site has revisions that the other one lacks. */
            PARTED,
            /** The sites have no history in common. */
            UNRELATED,
            /** The relation is unknown, because a site keeps no timelines or began to keep them too late. */
            UNKNOWN
        }

        static Comparison of(SiteStatusResponse here, SiteStatusResponse there) {
            SiteHistoryRelation relation = SiteHistoryRelation.of(
                    here.getRecord(),
                    here.getHeader().getRevision(),
                    there.getRecord(),
                    there.getHeader().getRevision());
            return new Comparison(Kind.valueOf(relation.kind().name()), relation.sharedRevision(), relation.isProven());
        }
    }

    /**
     * The result of a planned switch.
     *
     * @param revision the last revision of the former source; the next write at this site gets a higher revision
     * @param withoutWrites an upper bound for the time in which neither site accepted writes; empty if the former
     *     source had stopped accepting them before this call
     */
    public record Switched(long revision, Optional<Duration> withoutWrites) {}

    /**
     * The result of a promotion.
     *
     * @param revision this site's revision after the promotion. It skips the revisions that the lost site may have used
     *     for changes that never arrived here
     * @param epoch this site's new epoch
     * @param sharedRevision the newest revision that came from the lost site
     * @param sourceRevision the newest revision that the lost site has reported, or 0 if unknown. It may have had more
     * @param heardAgo how long before the promotion the lost site reported that revision; empty if unknown
     */
    public record Promoted(
            long revision, long epoch, long sharedRevision, long sourceRevision, Optional<Duration> heardAgo) {

        static Promoted of(LeadSiteResponse wire) {
            boolean heard = wire.getSourceRevision() > 0;
            return new Promoted(
                    wire.getHeader().getRevision(),
                    wire.getRecord().getEpoch(),
                    wire.getSharedRevision(),
                    wire.getSourceRevision(),
                    heard ? Optional.of(Duration.ofMillis(wire.getHeardMillisAgo())) : Optional.empty());
        }

        /** Returns how many revisions are missing here, as far as is known. */
        public long missing() {
            return Math.max(0, sourceRevision - sharedRevision);
        }
    }

    Sites(RpcCaller caller) {
        this.caller = caller;
        this.calls = new SiteRoleCalls(caller, SiteStatus::of, Site::wire);
    }

    /** Returns the status of this site, as the member that answers knows it. */
    public CompletableFuture<SiteStatus> status() {
        return caller.forUser(calls.status());
    }

    /**
     * Compares the histories of two sites by their timelines. Each site needs a majority of its members.
     *
     * @param other a client of the other site, which must not be an etcd
     */
    public CompletableFuture<Comparison> compare(KvClient other) {
        requireNonNull(other, "other");
        // Ask this site first, so that a standby that advances meanwhile does not seem ahead of its source.
        return caller.forUser(calls.current()
                .thenCompose(here -> other.sites().calls.current().thenApply(there -> Comparison.of(here, there))));
    }

    /** Returns the status of this site, as this member knows it. The call is tried once. */
    public CompletableFuture<SiteStatus> status(Endpoint member) {
        requireNonNull(member, "member");
        return caller.forUser(caller.at(member, SitesGrpc.getStatusMethod(), SiteStatusRequest.getDefaultInstance())
                .thenApply(SiteStatus::of));
    }

    /**
     * Makes this site a standby, which refuses writes. Its source may be a plain etcd.
     *
     * @param source the client addresses of the source's members, as this site's members reach them.
     *     {@code host:port} means TLS if this client or those members have TLS settings
     * @param force follow even if this site has its own keys; keys that the source lacks are deleted
     */
    public CompletableFuture<SiteStatus> follow(List<Endpoint> source, boolean force) {
        return follow(source, force ? Set.of(FollowOption.FORCE) : Set.of());
    }

    /** As {@link #follow(List, boolean)}, with more options. */
    public CompletableFuture<SiteStatus> follow(List<Endpoint> source, Set<FollowOption> options) {
        requireNonNull(source, "source");
        boolean keeps = options.contains(FollowOption.KEEP_CHANGES);
        FollowSiteRequest.Builder request = FollowSiteRequest.newBuilder()
                .addAllEndpoints(caller.balancer().policy().urls(source))
                .setKeepChanges(keeps)
                .setForce(options.contains(FollowOption.FORCE) && !keeps);
        if (options.contains(FollowOption.WITH_USERS) || options.contains(FollowOption.OWN_USERS)) {
            request.setWithUsers(options.contains(FollowOption.WITH_USERS));
        }
        return caller.forUser(
                caller.write(SitesGrpc.getFollowMethod(), request.build()).thenApply(SiteStatus::of));
    }

    /**
     * Makes this standby the leading site, without losing a write. The other site stops accepting writes and becomes a
     * standby; this site applies the remaining changes and then accepts writes. Repeat the call after any failure: it
     * resumes an unfinished switch. If this site follows a plain etcd, stop the etcd's writers first.
     *
     * @param from a client of the site that this site follows
     * @param timeout how long to wait. Once the other site has stopped accepting writes, this site takes over even
     *     after the timeout
     * @return a future that fails with a {@link DefiniteFailure} if the other site still accepts writes, and otherwise
     *     with an {@link UnknownOutcome}
     */
    public CompletableFuture<Switched> takeOver(KvClient from, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return caller.forUser(new PlannedSwitchover(from.sites().calls, calls, timeout).start());
    }

    /**
     * Aborts an unfinished switch between this site and the other site. The site that has yielded leads again, and
     * nothing is lost. Repeat the call after any failure.
     *
     * @param other a client of the other site of the switch
     * @return the status of the site that leads again
     */
    public CompletableFuture<SiteStatus> abortSwitch(KvClient other) {
        return caller.forUser(SwitchoverAbort.between(calls, other.sites().calls));
    }

    /**
     * Makes this standby independent, for example for a drill. It accepts writes, and its source continues to lead.
     * Nothing is merged later. Does nothing at a site that leads.
     */
    public CompletableFuture<SiteStatus> detach() {
        return caller.forUser(caller.write(SitesGrpc.getDetachMethod(), DetachSiteRequest.getDefaultInstance())
                .thenApply(SiteStatus::of));
    }

    /**
     * Makes an upgraded cluster use the newest feature level. Its members can't go back to a release that lacks
     * that level afterwards. The call is refused until all members support it.
     */
    public CompletableFuture<SiteStatus> finishUpgrade() {
        return caller.forUser(
                caller.write(SitesGrpc.getFinishUpgradeMethod(), FinishUpgradeRequest.getDefaultInstance())
                        .thenApply(SiteStatus::of));
    }

    /**
     * Makes this standby the leading site, because its source is lost. Changes that never arrived here are missing; see
     * {@link Promoted}. The call is refused while the source still answers. If the source runs with
     * {@code --site-lease}, the call waits until that lease has ended.
     *
     * @param force promote even if the source answers, this site has received nothing, or a full copy is incomplete. An
     *     incomplete copy is undone first
     */
    public CompletableFuture<Promoted> promote(boolean force) {
        return caller.forUser(promoteInner(force));
    }

    private CompletableFuture<Promoted> promoteInner(boolean force) {
        LeadSiteRequest request =
                LeadSiteRequest.newBuilder().setPromote(true).setForce(force).build();
        // Retry while the promotion waits for the source's site lease. The retries end because the lease expires, and
        // they need no pause because the server holds each call for a while.
        return calls.lead(request)
                .thenApply(Promoted::of)
                .exceptionallyCompose(failure -> Futures.cause(failure) instanceof ClientException known
                                && known.reason().startsWith(AttemptFailure.SITE_NOT_READY + ": the promotion waits")
                        ? promoteInner(force)
                        : CompletableFuture.failedFuture(Futures.cause(failure)));
    }

    /**
     * Raises this leading site's revision past that of a site that it has replaced, so that the other site can follow
     * it. Does nothing if this site is ahead. As in a promotion, the history counts as compacted, watches end, and
     * leases restart. Writes are refused for a moment. Repeat the call after an {@link UnknownOutcome}, or they may
     * stay refused.
     *
     * @param returned a client of the other site
     */
    public CompletableFuture<Void> overtake(KvClient returned) {
        return caller.forUser(returned.sites().calls.current().thenCompose(there -> {
            LeadSiteRequest request = LeadSiteRequest.newBuilder()
                    .setOvertaken(new Site(there.getHeader().getClusterId(), returned.endpoints()).wire())
                    .setOvertakenRevision(there.getHeader().getRevision())
                    .build();
            return calls.lead(request).thenAccept(here -> {});
        }));
    }

    /**
     * Removes a permanently lost site from the sites that this site knows and contacts. A standby that is still running
     * registers again.
     *
     * @param clusterId the cluster id of the site to remove
     */
    public CompletableFuture<SiteStatus> forget(long clusterId) {
        RegisterSiteRequest request = RegisterSiteRequest.newBuilder()
                .setStandby(new Site(clusterId, List.of()).wire())
                .build();
        return caller.forUser(
                caller.write(SitesGrpc.getRegisterMethod(), request).thenApply(SiteStatus::of));
    }
}
