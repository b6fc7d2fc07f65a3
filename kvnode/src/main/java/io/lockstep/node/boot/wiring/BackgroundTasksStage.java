package io.lockstep.node.boot.wiring;

import io.lockstep.node.boot.metrics.MemberLagMetrics;
import io.lockstep.node.boot.metrics.ShareMetrics;
import io.lockstep.node.boot.metrics.SlowPartMetrics;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.BackgroundLogMigrator;
import io.lockstep.node.rpc.CallbackMetrics;
import io.lockstep.node.serve.members.LeadershipTransfers;
import io.lockstep.node.serve.members.MembershipReconciler;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.share.ShareLinkSupervisor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The third stage of a node's start: its background tasks, and the timer that drives them and all deadlines. */
final class BackgroundTasksStage {
    final MaintenanceTasks upkeep;
    final MaintenanceAdapter maintenance;
    final MembershipAdapter members;
    final SiteRoleAdapter sites;
    final SharedPrefixAdapter shares;
    final TickScheduler clock;

    BackgroundTasksStage(StartupContext setup, StorageStage storage, ReplicationStage replication) throws IOException {
        NodeConfig config = setup.config();
        CloseableStack parts = setup.parts();
        upkeep = parts.opened(new MaintenanceTasks(config, storage, replication));
        CorruptionCheckAdapter comparison = parts.opened(
                new CorruptionCheckAdapter(storage, replication, config.upkeep().corruptCheckInterval()));
        ClockSkewMonitor clocks = new ClockSkewMonitor(storage, replication);
        LeadershipTransfers moves = new LeadershipTransfers(replication.group);
        BackupCheckpoints backups =
                parts.opened(new BackupCheckpoints(storage.directory, storage.identity, storage.state::freeze));
        BackgroundLogMigrator migrator = parts.opened(new BackgroundLogMigrator(replication.group));
        maintenance = new MaintenanceAdapter(
                upkeep.defragmenter,
                moves,
                backups,
                replication.gate,
                setup.logLevel(),
                clocks,
                migrator,
                ArchiverFactory.start(setup, storage, replication));
        replication.heaps = upkeep.heaps::heaps;
        members = new MembershipAdapter(storage, replication, config.limits().maxLearners(), upkeep.heaps);
        parts.opened(new MembershipReconciler(members)).start();
        replication.group.answerJoins(new JoinRequestHandler(config, storage, replication)::answer);
        SourceFollower follower = parts.opened(new SourceFollower(
                replication.site, new LocalStandbyAdapter(storage.state, replication), storage.clock));
        sites = new SiteRoleAdapter(replication, follower);
        shares = new SharedPrefixAdapter(config, storage.state, replication, upkeep.space);
        ShareLinkSupervisor links = parts.opened(shares.links);
        MemberLagMetrics lag = new MemberLagMetrics(
                replication::leads,
                replication.gate::appliedIndex,
                replication.writes::others,
                replication.link::askApplied);

        DeduplicationExpiryTask writers = new DeduplicationExpiryTask(storage.state, replication);

        clock = parts.opened(new TickScheduler()); // opened last, so that it closes before the parts that it drives
        List<TickScheduler.TickListener> ticked = new ArrayList<>(replication.ticked());
        ticked.addAll(List.of(
                nowNanos -> setup.admission().onTick(),
                lag::onTick,
                nowNanos -> upkeep.onTick(storage.clock.nanoTime()),
                nowNanos -> comparison.onTick(storage.clock.nanoTime()),
                nowNanos -> clocks.onTick(storage.clock.nanoTime()),
                moves::onTick,
                nowNanos -> migrator.onTick(),
                members::onTick,
                sites::onTick,
                nowNanos -> writers.onTick(storage.clock.nanoTime()),
                nowNanos -> links.onTick()));
        clock.start(ticked, new IdleDetector(storage.state, replication));
        storage.clock.onAdvance(() -> clock.tickNow(ticked));
        lag.register(setup.metrics());
        SlowPartMetrics.register(
                setup.metrics(), storage.identity.memberId(), replication.group.latencies()::slowParts);
        CallbackMetrics metrics = new CallbackMetrics(setup.metrics());
        members.register(metrics);
        upkeep.space.register(metrics);
        clocks.register(metrics);
        writers.register(metrics);
        sites.register(metrics, storage.state);
        new ShareMetrics(setup.metrics(), shares::shares, links).register();
    }
}
