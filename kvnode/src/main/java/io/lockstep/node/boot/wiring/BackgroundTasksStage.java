package io.lockstep.node.boot.wiring;

import io.lockstep.node.boot.metrics.MemberLagMetrics;
import io.lockstep.node.boot.metrics.ShareMetrics;
import io.lockstep.node.boot.metrics.SlowPartMetrics;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.members.LeadershipTransfers;
import io.lockstep.node.serve.members.MembershipReconciler;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.share.ShareLinkSupervisor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The third stage of a node's start: its background tasks, and the timer that drives them and all deadlines. */
final class BackgroundTasksStage {
    final MaintenanceTasks maintenanceTasks;
    final MaintenanceAdapter maintenance;
    final MembershipAdapter members;
    final SiteRoleAdapter sites;
    final SharedPrefixAdapter shares;
    final TickScheduler scheduler;

    BackgroundTasksStage(StartupContext context, StorageStage storage, ReplicationStage replication)
            throws IOException {
        NodeConfig config = context.config();
        CloseableStack parts = context.parts();
        maintenanceTasks = parts.opened(new MaintenanceTasks(config, storage, replication));
        CorruptionCheckAdapter corruptionCheck = parts.opened(
                new CorruptionCheckAdapter(storage, replication, config.upkeep().corruptCheckInterval()));
        ClockSkewMonitor clocks = new ClockSkewMonitor(storage, replication);
        LeadershipTransfers transfers = new LeadershipTransfers(replication.group);
        BackupCheckpoints backups = parts.opened(new BackupCheckpoints(
                storage.directory,
                storage.identity,
                storage.state::freeze,
                Optional.of(ComponentConfigs.etcdVersion(config))
                        .filter(version -> config.ports().etcdSnapshots())));
        maintenance = new MaintenanceAdapter(
                maintenanceTasks.defragmenter,
                transfers,
                backups,
                context.logLevel(),
                clocks,
                ArchiverFactory.start(context, storage, replication));
        storage.heaps = maintenanceTasks.heaps::heaps;
        members = new MembershipAdapter(storage, replication, config, maintenanceTasks.heaps);
        parts.opened(new MembershipReconciler(members)).start();
        replication.group.answerJoins(new JoinRequestHandler(config, storage, replication)::answer);
        SourceFollower follower = parts.opened(new SourceFollower(
                replication.site, new LocalStandbyAdapter(storage.state, replication), storage.clock));
        shares = new SharedPrefixAdapter(config, storage.state, replication, maintenanceTasks.space);
        sites = new SiteRoleAdapter(replication, follower, shares);
        ShareLinkSupervisor links = parts.opened(shares.links);
        MemberLagMetrics lag = new MemberLagMetrics(
                replication::leads,
                replication.gate::appliedIndex,
                replication.submitter::others,
                replication.groupAdapter::askApplied);

        DeduplicationExpiryTask deduplicationExpiry = new DeduplicationExpiryTask(storage.state, replication);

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
        members.register(metrics);
        maintenanceTasks.space.register(metrics);
        clocks.register(metrics);
        deduplicationExpiry.register(metrics);
        sites.register(metrics, storage.state);
        new ShareMetrics(context.metrics(), shares::shares, links).register();
    }
}
