package io.lockstep.node.rpc;

import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.site.SiteUsersRequest;
import io.lockstep.proto.site.SourceLink;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What the node knows of other sites. Each request for a change is checked here, also by asking the other site, and
 * becomes the change to propose; an empty change means that everything is as requested. A request that is refused
 * fails with a {@link io.lockstep.node.error.KvException}. Any thread may call, and no method blocks.
 */
public interface Sites {
    /** Returns what this member knows beyond the record: its link to the source, problems and warnings. */
    SiteStatusResponse.Builder status();

    /** Returns the leader's link to the source, since the leader copies the changes; if it is silent, this member's. */
    CompletableFuture<SourceLink> linkOfLeader();

    /** Whether this site leads, but serves nothing because a standby has not confirmed it within the site lease. */
    boolean isFenced();

    /** Runs the work once this member has asked the other sites whether one of them has taken over. */
    <T> CompletableFuture<T> afterFirstCheck(long deadlineNanos, Supplier<CompletableFuture<T>> work);

    CompletableFuture<SetSite> follow(FollowSiteRequest request);

    /** This site stops accepting writes, so that the other one can take over. */
    CompletableFuture<SetSite> yieldTo(Site successor);

    /** This site takes over. Waits until it has all that the source has yielded. */
    CompletableFuture<SetSite> lead(LeadSiteRequest request, SourceLink link, long deadlineNanos);

    SetSite decline(long yieldedEpoch);

    SetSite detach();

    /** Asks a former source to forget this site. Returns a warning if that fails, and otherwise an empty string. */
    CompletableFuture<String> leave(Site source);

    SetSite finishUpgrade();

    CompletableFuture<SetSite> register(RegisterSiteRequest request);

    /** Whether the standby that sent the request has these users already. */
    boolean isUpToDate(SiteUsersRequest request, SiteUsers users);
}
