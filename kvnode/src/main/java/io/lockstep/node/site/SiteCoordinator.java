package io.lockstep.node.site;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.role.LocalSiteContext;
import io.lockstep.node.site.role.RoleChangeHandler;
import io.lockstep.node.site.role.SiteLeadershipGuard;
import io.lockstep.node.site.role.SourceSitePoller;
import io.lockstep.node.site.role.TimelineInitializer;
import io.lockstep.node.site.share.ShareLinkReporter;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.ProtectionGap;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SourceLink;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Combines what the parts for standbys and shared prefixes know into this site's status, and drives their background
 * work. Any thread may call, and no method blocks.
 */
public class SiteCoordinator {
    private static final String SOURCE_LINK = "source-link";
    private static final Duration RESPONSE = Duration.ofSeconds(1);

    /** The parts that decide this site's role, and replicate its source. */
    public record Parts(
            LocalSiteContext self,
            RemoteSiteClients others,
            SiteLeadershipGuard guard,
            RoleChangeHandler roleChanges,
            SourceSitePoller sourcePoller,
            TimelineInitializer timelines,
            SourceFollower follower) {}

    private final LocalMember member;
    private final Parts parts;
    private final ShareLinkReporter shares;

    public SiteCoordinator(LocalMember member, Parts parts, ShareLinkReporter shares) {
        this.member = member;
        this.parts = parts;
        this.shares = shares;
    }

    /** Starts to respond to the other members. */
    public void start() {
        member.messenger()
                .handle(SOURCE_LINK, (from, request) -> CompletableFuture.completedFuture(link().toByteString()));
    }

    /** Returns the part that checks requests to change this site's role, and yields the changes to propose. */
    public RoleChangeHandler roleChanges() {
        return parts.roleChanges();
    }

    public void onTick(long nowNanos) {
        parts.timelines().onTick();
        parts.sourcePoller().onTick(nowNanos);
        parts.follower().onTick(nowNanos);
    }

    public Role role() {
        return parts.others().record().getRole();
    }

    /** Returns the status that is not in the site record: this member's link to the source, problems and warnings. */
    public SiteStatusResponse.Builder status() {
        SiteStatusResponse.Builder status = SiteStatusResponse.newBuilder()
                .setFitness(parts.roleChanges().fitness())
                .addAllWarnings(parts.sourcePoller().warnings());
        if (role() == Role.FOLLOWS) {
            return status.setLink(link()).setProblem(exposure().orElse(""));
        }
        String problem = role() == Role.LEADS
                ? parts.guard().problem()
                : parts.sourcePoller().problem("");
        return status.setProblem(problem.isEmpty() ? exposure().orElse("") : problem);
    }

    /** Returns a line for the operator if this site is less protected than its source, or differs from a peer. */
    public Optional<String> exposure() {
        return parts.roleChanges().exposure().or(() -> shares.exposure(protection()));
    }

    /** Returns the error for reads of keys, if this member of a standby is less protected than its source. */
    public Optional<KvException> keyRefusal(SiteRecord site) {
        return site.getRole() == Role.FOLLOWS
                ? ProtectionGap.of(site.getSource().getProtection(), protection())
                        .map(SiteCoordinator::refusal)
                : Optional.empty();
    }

    private static KvException refusal(ProtectionGap gap) {
        return new KvException.Rejected(
                KvError.LESS_PROTECTED, gap.describe("the source", "this member") + "; see kv site status here");
    }

    /** Returns how this member keeps strangers from its keys. */
    public Protection protection() {
        return parts.self().protection();
    }

    /** Fails if this site, without auth, would expose keys that its source or a peer protects. */
    public CompletableFuture<?> requireMayDisableAuth() {
        Protection now = protection();
        if (!now.getUsers() || now.getAllowsOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        parts.roleChanges().requireMayDisableAuth();
        return role() == Role.LEADS ? shares.requireMayDisableAuth() : CompletableFuture.completedFuture(null);
    }

    /** Returns this member's link to the source. */
    public SourceLink link() {
        SourceLink link = parts.follower().status();
        return link.toBuilder()
                .setRefusesSource(parts.sourcePoller().refusesSource())
                .setUnregistered(parts.sourcePoller().refusal())
                .setProblem(role() == Role.FOLLOWS ? parts.sourcePoller().problem(link.getProblem()) : "")
                .build();
    }

    /**
     * Returns the leader's link to the source, since the leader copies the changes. If the leader does not answer,
     * returns this member's link.
     */
    public CompletableFuture<SourceLink> linkOfLeader() {
        RaftLeadership leadership = member.leadership();
        if (leadership.self() || !leadership.isKnown()) {
            return CompletableFuture.completedFuture(link());
        }
        return member.messenger()
                .call(leadership.leaderId(), SOURCE_LINK, ByteString.EMPTY, RESPONSE)
                .thenApply(response -> LocalMember.parse(SourceLink.parser(), response))
                .exceptionally(failure -> link());
    }

    /** Whether this leading site refuses requests because a standby has not confirmed it within the site lease. */
    public boolean isFenced() {
        return parts.guard().isFenced();
    }

    /** Runs the work once this member has asked the other sites whether one of them has taken over. */
    public <T> CompletableFuture<T> afterFirstCheck(long deadlineNanos, Supplier<CompletableFuture<T>> work) {
        return parts.guard().afterFirstCheck(deadlineNanos, work);
    }

    /**
     * Delays a linearizable read of keys until this member knows that no other site has taken over. Usually that is
     * known already, and the given future is returned.
     */
    public CompletableFuture<?> confirmRead(CompletableFuture<?> gate) {
        return parts.guard().read(gate);
    }

    /**
     * Returns the change that makes this site lead. First waits until this site has every revision of its source, which
     * has stopped accepting writes.
     */
    public CompletableFuture<SetSite> lead(LeadSiteRequest request, SourceLink link, long deadlineNanos) {
        if (request.hasOvertaken()) {
            return parts.sourcePoller().promotion().overtake(request.getOvertaken(), request.getOvertakenRevision());
        }
        return request.getPromote()
                ? parts.sourcePoller().promotion().prepare(request.getForce(), link.getNewestRevision(), deadlineNanos)
                : parts.sourcePoller().switchover().prepare(deadlineNanos);
    }

    /** Catches up with the leader. If this site leads and still lacks a timeline, gives it one now instead of a moment later. */
    public CompletableFuture<?> beginTimeline(long deadlineNanos) {
        return member.gate()
                .awaitCluster(deadlineNanos)
                .thenCompose(caughtUp -> parts.timelines().now());
    }
}
