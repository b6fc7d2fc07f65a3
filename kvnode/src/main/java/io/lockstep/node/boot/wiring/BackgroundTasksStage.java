package io.lockstep.node.boot.wiring;

import io.lockstep.api.StatusResponse;
import io.lockstep.node.archive.write.Archiver;
import io.lockstep.node.boot.metrics.MemberLagMetrics;
import io.lockstep.node.boot.metrics.MemberMetrics;
import io.lockstep.node.boot.metrics.ShareMetrics;
import io.lockstep.node.boot.metrics.SlowPartMetrics;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.MemberMaintenance;
import io.lockstep.node.serve.members.JoinRequestHandler;
import io.lockstep.node.serve.members.LeadershipTransfers;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.serve.members.MemberListRelay;
import io.lockstep.node.serve.members.MembershipChanges;
import io.lockstep.node.serve.members.MembershipReconciler;
import io.lockstep.node.serve.upkeep.ClockSkewMonitor;
import io.lockstep.node.serve.upkeep.DeduplicationExpiryTask;
import io.lockstep.node.serve.upkeep.StateHashExchange;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.role.LocalSiteContext;
import io.lockstep.node.site.role.RoleChangeHandler;
import io.lockstep.node.site.role.SourceSitePoller;
import io.lockstep.node.site.role.StandbyMember;
import io.lockstep.node.site.role.TimelineInitializer;
import io.lockstep.node.site.share.LocalSharingNode;
import io.lockstep.node.site.share.ShareLinkReporter;
import io.lockstep.node.site.share.ShareLinkSupervisor;
import io.lockstep.node.site.source.RemoteSiteClients;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The third stage of a node's start: its background tasks, and the timer that drives them and all deadlines. */
final class BackgroundTasksStage {
    final MaintenanceTasks maintenanceTasks;
    final MemberMaintenance maintenance;
    final MembershipChanges members;
    final SiteCoordinator sites;
    final ShareLinkReporter shares;
    final TickScheduler scheduler;

    BackgroundTasksStage(StartupContext context, StorageStage storage, ReplicationStage replication)
            throws IOException {
        NodeConfig config = context.config();
        CloseableStack parts = context.parts();
        LocalMember member = replication.member;
        maintenanceTasks = parts.opened(new MaintenanceTasks(config, storage, replication));
        StateHashExchange corruptionCheck = parts.opened(new StateHashExchange(
                member,
                maintenanceTasks.alarms,
                config.upkeep().corruptCheckInterval(),
                task -> MaintenanceTasks.newThread(task, "lockstep-compare")));
        ClockSkewMonitor clocks = new ClockSkewMonitor(member);
        LeadershipTransfers transfers = new LeadershipTransfers(replication.group);
        BackupCheckpoints backups = parts.opened(new BackupCheckpoints(
                storage.directory,
                storage.identity,
                storage.state::freeze,
                Optional.of(ComponentConfigs.etcdVersion(config))
                        .filter(version -> config.ports().etcdSnapshots())));
        Optional<Archiver> archiver = ArchiverFactory.start(context, storage, replication);
        maintenance = new MemberMaintenance(
                maintenanceTasks.defragmenter::compactFiles,
                backups::open,
                transfers::move,
                context.logLevel(),
                clocks::commonMillis,
                () -> status(archiver, clocks));

        storage.heaps = maintenanceTasks.heaps::heaps;
        members = new MembershipChanges(
                member,
                new MembershipChanges.Setup(
                        config.limits().maxLearners(),
                        new NodeTls(config).peer().isPresent()),
                maintenanceTasks.heaps::heaps,
                new MemberListRelay(member, () -> storage.identity.adviceIfUnlisted(config)));
        members.start();
        parts.opened(new MembershipReconciler(member, NodeIdentity::address)).start();
        replication.group.answerJoins(new JoinRequestHandler(config, storage.identity.clusterId(), member)::answer);

        SiteCoordinator.Parts siteParts = siteParts(parts, replication);
        LocalSharingNode sharing = new LocalSharingNode(
                member,
                replication.localSiteContext,
                replication::leadsAllSites,
                replication.submitter,
                maintenanceTasks.space);
        ShareLinkSupervisor links = parts.opened(
                new ShareLinkSupervisor(sharing, config.site(), replication.clientLoops, config.maxClockDrift()));
        shares = new ShareLinkReporter(member, links);
        shares.start();
        sites = new SiteCoordinator(member, siteParts, shares);
        sites.start();

        MemberLagMetrics lag = new MemberLagMetrics(
                member::leads, replication.gate::appliedIndex, member::others, replication.groupHandle::askApplied);
        DeduplicationExpiryTask deduplicationExpiry = new DeduplicationExpiryTask(member);

        scheduler = parts.opened(new TickScheduler()); // opened last, so that it closes before the parts that it drives
        List<TickScheduler.TickListener> ticked = new ArrayList<>(replication.ticked());
        ticked.addAll(List.of(
                nowNanos -> context.admission().onTick(),
                lag::onTick,
                nowNanos -> maintenanceTasks.onTick(storage.clock.nanoTime()),
                nowNanos -> corruptionCheck.onTick(storage.clock.nanoTime()),
                nowNanos -> clocks.onTick(storage.clock.nanoTime()),
                transfers::onTick,
                members::onTick,
                sites::onTick,
                nowNanos -> deduplicationExpiry.onTick(storage.clock.nanoTime()),
                nowNanos -> links.onTick()));
        scheduler.start(ticked, new IdleDetector(storage.state, replication), replication.group::stretched);
        storage.clock.onAdvance(() -> scheduler.tickNow(ticked));
        lag.register(context.metrics());
        SlowPartMetrics.register(
                context.metrics(), storage.identity.memberId(), replication.group.latencies()::slowParts);
        CallbackMetrics metrics = new CallbackMetrics(context.metrics());
        MemberMetrics.registerMembers(metrics, member);
        MemberMetrics.registerUpkeep(metrics, maintenanceTasks.space, clocks, storage.state);
        MemberMetrics.registerSite(metrics, sites, siteParts, storage.state);
        new ShareMetrics(context.metrics(), storage.state::shares, links).register();
    }

    private static SiteCoordinator.Parts siteParts(CloseableStack parts, ReplicationStage replication) {
        LocalMember member = replication.member;
        LocalSiteContext self = replication.localSiteContext;
        RemoteSiteClients others = replication.site;
        SourceFollower follower = parts.opened(new SourceFollower(
                others, new StandbyMember(member, self, others, replication.userCopier), member.clock()));
        return new SiteCoordinator.Parts(
                self,
                others,
                replication.leadershipGuard,
                new RoleChangeHandler(self, others),
                new SourceSitePoller(member::leads, self, others, replication.userCopier, follower),
                new TimelineInitializer(member::leads, self, others),
                follower);
    }

    private StatusResponse status(Optional<Archiver> archiver, ClockSkewMonitor clocks) {
        StatusResponse.Builder status = StatusResponse.newBuilder();
        archiver.ifPresent(own -> status.setArchiveLagMillis(own.lagMillis()).setArchiveProblem(own.problem()));
        return status.setSpaceWarning(maintenanceTasks.stateSize.warning())
                .setClockWarning(clocks.warning())
                .build();
    }
}
