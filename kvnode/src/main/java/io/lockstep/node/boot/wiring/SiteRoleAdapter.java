package io.lockstep.node.boot.wiring;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.rpc.SiteRoleOperations;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.role.RoleChangeHandler;
import io.lockstep.node.site.role.SourceSitePoller;
import io.lockstep.node.site.role.SourceUserCopier;
import io.lockstep.node.site.role.TimelineInitializer;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.site.SiteUsersRequest;
import io.lockstep.proto.site.SourceLink;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Serves the client port's requests about sites, and drives the background work that involves other sites. */
final class SiteRoleAdapter implements SiteRoleOperations {
    private static final String SOURCE_LINK = "source-link";
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final ReplicationStage replication;
    private final RoleChangeHandler roleChanges;
    private final SourceSitePoller sourcePoller;
    private final TimelineInitializer timelineInitializer;
    private final SourceFollower follower;
    private final SharedPrefixAdapter shares;

    SiteRoleAdapter(ReplicationStage replication, SourceFollower follower, SharedPrefixAdapter shares) {
        this.replication = replication;
        this.follower = follower;
        this.shares = shares;
        roleChanges = new RoleChangeHandler(replication.localSiteContext, replication.site);
        sourcePoller = new SourceSitePoller(
                replication::leads, replication.localSiteContext, replication.site, replication.userCopier, follower);
        timelineInitializer =
                new TimelineInitializer(replication::leads, replication.localSiteContext, replication.site);
        replication
                .group
                .messenger()
                .handle(SOURCE_LINK, (from, question) -> CompletableFuture.completedFuture(link().toByteString()));
    }

    void onTick(long nowNanos) {
        timelineInitializer.onTick();
        sourcePoller.onTick(nowNanos);
        follower.onTick(nowNanos);
    }

    private Role role() {
        return replication.site.record().getRole();
    }

    @Override
    public SiteStatusResponse.Builder status() {
        SiteStatusResponse.Builder status = SiteStatusResponse.newBuilder()
                .setFitness(roleChanges.fitness())
                .addAllWarnings(sourcePoller.warnings());
        if (role() == Role.FOLLOWS) {
            return status.setLink(link()).setProblem(exposure().orElse(""));
        }
        String problem = role() == Role.LEADS ? replication.leadershipGuard.problem() : sourcePoller.problem("");
        return status.setProblem(problem.isEmpty() ? exposure().orElse("") : problem);
    }

    private Optional<String> exposure() {
        return roleChanges.exposure().or(shares::exposure);
    }

    @Override
    public Protection protection() {
        return replication.localSiteContext.protection();
    }

    @Override
    public CompletableFuture<?> requireMayDisableAuth() {
        Protection now = protection();
        if (!now.getUsers() || now.getAllowsOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        roleChanges.requireMayDisableAuth();
        return role() == Role.LEADS ? shares.requireMayDisableAuth() : CompletableFuture.completedFuture(null);
    }

    private SourceLink link() {
        SourceLink link = follower.status();
        return link.toBuilder()
                .setRefusesSource(sourcePoller.refusesSource())
                .setUnregistered(sourcePoller.refusal())
                .setProblem(role() == Role.FOLLOWS ? sourcePoller.problem(link.getProblem()) : "")
                .build();
    }

    @Override
    public CompletableFuture<SourceLink> linkOfLeader() {
        RaftGroup group = replication.group;
        RaftLeadership leadership = group.leadership();
        if (leadership.self() || !leadership.isKnown()) {
            return CompletableFuture.completedFuture(link());
        }
        return group.messenger()
                .call(leadership.leaderId(), SOURCE_LINK, ByteString.EMPTY, ANSWER)
                .thenApply(SiteRoleAdapter::parsed)
                .exceptionally(failure -> link());
    }

    private static SourceLink parsed(ByteString answer) {
        try {
            return SourceLink.parseFrom(answer);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isFenced() {
        return replication.leadershipGuard.isFenced();
    }

    @Override
    public <T> CompletableFuture<T> afterFirstCheck(long deadlineNanos, Supplier<CompletableFuture<T>> work) {
        return replication.leadershipGuard.afterFirstCheck(deadlineNanos, work);
    }

    @Override
    public CompletableFuture<?> confirmRead(CompletableFuture<?> gate) {
        return replication.leadershipGuard.read(gate);
    }

    @Override
    public CompletableFuture<SetSite> follow(FollowSiteRequest request, Consumer<String> warn) {
        return roleChanges.follow(request, warn);
    }

    @Override
    public CompletableFuture<SetSite> yieldTo(Site next) {
        return roleChanges.yieldTo(next);
    }

    @Override
    public CompletableFuture<SetSite> lead(LeadSiteRequest request, SourceLink link, long deadlineNanos) {
        if (request.hasOvertaken()) {
            return sourcePoller.promotion().overtake(request.getOvertaken(), request.getOvertakenRevision());
        }
        return request.getPromote()
                ? sourcePoller.promotion().prepare(request.getForce(), link.getNewestRevision(), deadlineNanos)
                : sourcePoller.switchover().prepare(deadlineNanos);
    }

    @Override
    public SetSite decline(long yieldedEpoch) {
        return roleChanges.decline(yieldedEpoch);
    }

    @Override
    public SetSite detach() {
        return roleChanges.detach();
    }

    @Override
    public CompletableFuture<String> leave(Site source) {
        return roleChanges.leave(source);
    }

    @Override
    public SetSite finishUpgrade() {
        return roleChanges.finishUpgrade();
    }

    @Override
    public CompletableFuture<?> beginTimeline(long deadlineNanos) {
        return replication.gate.awaitCluster(deadlineNanos).thenCompose(caughtUp -> timelineInitializer.now());
    }

    @Override
    public CompletableFuture<SetSite> register(RegisterSiteRequest request) {
        return roleChanges.register(request);
    }

    @Override
    public boolean isUpToDate(SiteUsersRequest request, SiteUsers users) {
        return request.getKnownDigest().equals(SourceUserCopier.digest(users));
    }

    void register(CallbackMetrics metrics, ReplicatedState state) {
        metrics.gauge(
                "lockstep_site_leads",
                "1 if this site leads and accepts writes; 0 at a standby, at a superseded site, and while its site lease has run out.",
                () -> role() == Role.LEADS && !isFenced() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_superseded",
                "1 if another site has taken over from this one.",
                () -> role() == Role.SUPERSEDED ? 1 : 0);
        metrics.gauge(
                "lockstep_site_two_leaders",
                "1 if this site leads, and knows of another one that accepts writes as well.",
                () -> replication.leadershipGuard.hasCompetingLeader() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_connected",
                "Whether the site that this one follows has answered in the last 5 s; 1 if this site leads.",
                () -> role() == Role.LEADS || follower.status().getConnected() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_stopped",
                "1 on the leader of a standby that can't replicate the other site's changes.",
                () -> link().getProblem().isEmpty() ? 0 : 1);
        metrics.gauge(
                "lockstep_site_less_protected",
                "1 if this standby lacks its source's auth or client certificates, or if the sites of a shared prefix differ in them.",
                () -> exposure().isPresent() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_revisions_behind",
                "How many revisions of the site that this one follows are missing here; NaN if that is unknown.",
                () -> {
                    long behind = Math.max(0, follower.status().getNewestRevision() - state.revision());
                    boolean replicates = follower.status().getConnected()
                            && link().getProblem().isEmpty();
                    return role() == Role.LEADS ? 0 : behind > 0 || replicates ? behind : Double.NaN;
                });
        metrics.counter(
                "lockstep_site_copies_total",
                "How often this member copied the other site's keys, as it was too far behind.",
                () -> follower.status().getCopies());
        metrics.counter(
                "lockstep_site_received_bytes_total",
                "Bytes received from other sites.",
                () -> follower.status().getReceivedBytes());
    }
}
