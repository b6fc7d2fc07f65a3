package io.lockstep.node.rpc;

import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.site.SiteUsersRequest;
import io.lockstep.proto.site.SourceLink;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports on other sites, and checks requests to change this site's role, if necessary by asking the other site. A
 * valid request yields the change to propose, which is empty if there is nothing to do. An invalid one fails with a
 * {@link io.lockstep.node.error.KvException}. Any thread may call, and no method blocks.
 */
public interface SiteRoleOperations {
    /** Returns the status that is not in the site record: this member's link to the source, problems and warnings. */
    SiteStatusResponse.Builder status();

    /**
     * Returns the leader's link to the source, since the leader copies the changes. If the leader does not answer,
     * returns this member's link.
     */
    CompletableFuture<SourceLink> linkOfLeader();

    /** Whether this leading site refuses requests because a standby has not confirmed it within the site lease. */
    boolean isFenced();

    /** Runs the work once this member has asked the other sites whether one of them has taken over. */
    <T> CompletableFuture<T> afterFirstCheck(long deadlineNanos, Supplier<CompletableFuture<T>> work);

    /**
     * Delays a linearizable read of keys until this member knows that no other site has taken over. Usually that is
     * known already, and the given future is returned.
     */
    CompletableFuture<?> confirmRead(CompletableFuture<?> gate);

    /** @param warn receives a warning for the operator, if there is one, before the future completes */
    CompletableFuture<SetSite> follow(FollowSiteRequest request, Consumer<String> warn);

    /** Returns the change that makes this site stop accepting writes, so that the successor can take over. */
    CompletableFuture<SetSite> yieldTo(Site successor);

    /**
     * Returns the change that makes this site lead. First waits until this site has every revision of its source, which
     * has stopped accepting writes.
     */
    CompletableFuture<SetSite> lead(LeadSiteRequest request, SourceLink link, long deadlineNanos);

    /** Returns how this member keeps strangers from its keys. */
    Protection protection();

    /** Fails if this site, without auth, would expose keys that its source or a peer protects. */
    CompletableFuture<?> requireMayDisableAuth();

    SetSite decline(long yieldedEpoch);

    SetSite detach();

    /** Asks a former source to forget this site. Returns a warning if that fails, and otherwise an empty string. */
    CompletableFuture<String> leave(Site source);

    SetSite finishUpgrade();

    /** Catches up with the leader. If this site leads and still lacks a timeline, gives it one now instead of a moment later. */
    CompletableFuture<?> beginTimeline(long deadlineNanos);

    CompletableFuture<SetSite> register(RegisterSiteRequest request);

    /** Whether the standby that sent the request has these users already. */
    boolean isUpToDate(SiteUsersRequest request, SiteUsers users);
}
