package io.lockstep.node.boot.metrics;

import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.serve.expiry.LeaseExpirer;
import io.lockstep.node.serve.expiry.LeaseExtender;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.serve.upkeep.ClockSkewMonitor;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.SiteRecord.Role;

/** The metrics of a member's background work: its leases, the member list, its disk and clock, and its site. */
public final class MemberMetrics {
    private MemberMetrics() {}

    public static void registerLeases(
            CallbackMetrics metrics, LeaseClock clock, LeaseExpirer expirer, LeaseExtender extender) {
        metrics.gauge("lockstep_leases", "Leases that are granted.", clock::leases);
        metrics.counter(
                "etcd_server_lease_expired_total",
                "Leases that this member has ended as the leader.",
                expirer::expiredTotal);
        metrics.counter(
                "lockstep_lease_outages_total",
                "Times that leases did not age, because this member saw no working leader.",
                extender::outagesTotal);
        metrics.counter(
                "lockstep_lease_crowd_graces_total",
                "Times that no lease expired, because a crowd of clients waited for handshakes or log-ins.",
                extender::crowdGracesTotal);
    }

    public static void registerMembers(CallbackMetrics metrics, LocalMember self) {
        metrics.gauge(
                "lockstep_members_voting",
                "Members that vote, or will vote once they have caught up.",
                () -> MembershipQuorumChecks.voters(self.members()).count());
        metrics.gauge(
                "lockstep_members_learning",
                "Members that hold the data and have no vote.",
                () -> MembershipQuorumChecks.staying(self.members())
                        .filter(MemberRecord::getLearner)
                        .count());
        metrics.gauge(
                "lockstep_members_changing",
                "Members that are joining or leaving.",
                () -> self.members().stream()
                        .filter(member -> member.getStage() != MemberRecord.Stage.SETTLED)
                        .count());
        metrics.gauge(
                "lockstep_feature_level",
                "Highest feature level that the cluster has used: members whose software is older can't come back.",
                () -> self.state().level().inUse());
        metrics.gauge(
                "lockstep_feature_level_known",
                "Highest feature level that all members can execute.",
                () -> self.state().level().known());
    }

    public static void registerUpkeep(
            CallbackMetrics metrics, SpaceGuard space, ClockSkewMonitor clocks, ReplicatedState state) {
        metrics.gauge(
                "lockstep_disk_free_bytes",
                "Free space on the disk of the data directory; of two, the fuller one, less what snapshots need.",
                () -> space.disk().freeBytes());
        metrics.gauge(
                "lockstep_disk_min_free_bytes",
                "All members refuse writes while this member's disk has less free space than this; 0 means no limit.",
                () -> space.disk().minFreeBytes());
        metrics.gauge(
                "lockstep_clock_offset_seconds",
                "How far this member's clock is ahead of the others'; negative if it is behind. For ten minutes after"
                        + " a jump of the clock, or a change from the future, it is that distance.",
                () -> clocks.aheadMillis() / 1000.0);
        metrics.gauge(
                "lockstep_writers",
                "Clients whose newest numbered writes the cluster remembers.",
                () -> state.deduplication().writers());
        metrics.counter(
                "lockstep_writers_evicted_total",
                "Writers that were forgotten early, because their table was full.",
                () -> state.deduplication().evicted());
    }

    public static void registerSite(
            CallbackMetrics metrics, SiteCoordinator sites, SiteCoordinator.Parts parts, ReplicatedState state) {
        SourceFollower follower = parts.follower();
        metrics.gauge(
                "lockstep_site_leads",
                "1 if this site leads and accepts writes; 0 at a standby, at a superseded site, and while its site lease has run out.",
                () -> sites.role() == Role.LEADS && !sites.isFenced() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_superseded",
                "1 if another site has taken over from this one.",
                () -> sites.role() == Role.SUPERSEDED ? 1 : 0);
        metrics.gauge(
                "lockstep_site_two_leaders",
                "1 if this site leads, and knows of another one that accepts writes as well.",
                () -> parts.guard().hasCompetingLeader() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_connected",
                "Whether the site that this one follows has answered in the last 5 s; 1 if this site leads.",
                () -> sites.role() == Role.LEADS || follower.status().getConnected() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_stopped",
                "1 on the leader of a standby that can't replicate the other site's changes.",
                () -> sites.link().getProblem().isEmpty() ? 0 : 1);
        metrics.gauge(
                "lockstep_site_less_protected",
                "1 if this standby lacks its source's auth or client certificates, or if the sites of a shared prefix differ in them.",
                () -> sites.exposure().isPresent() ? 1 : 0);
        metrics.gauge(
                "lockstep_site_revisions_behind",
                "How many revisions of the site that this one follows are missing here; NaN if that is unknown.",
                () -> {
                    long behind = Math.max(0, follower.status().getNewestRevision() - state.revision());
                    boolean replicates = follower.status().getConnected()
                            && sites.link().getProblem().isEmpty();
                    return sites.role() == Role.LEADS ? 0 : behind > 0 || replicates ? behind : Double.NaN;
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
