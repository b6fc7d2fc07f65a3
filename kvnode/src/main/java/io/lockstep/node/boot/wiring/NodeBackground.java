package io.lockstep.node.boot.wiring;

import io.lockstep.node.boot.metrics.MemberLag;
import io.lockstep.node.boot.metrics.ShareMetrics;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.LogMover;
import io.lockstep.node.rpc.LiveMetrics;
import io.lockstep.node.serve.members.LeaderMoves;
import io.lockstep.node.serve.members.MemberKeeper;
import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.share.Links;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The third stage of a node's start: its background tasks, and the timer that drives them and all deadlines. */
final class NodeBackground {
    final NodeUpkeep upkeep;
    final NodeMaintenance maintenance;
    final NodeMembers members;
    final NodeSites sites;
    final NodeShares shares;
    final NodeClock clock;

    NodeBackground(NodeSetup setup, NodeStorage storage, NodeReplication replication) throws IOException {
        NodeConfig config = setup.config();
        OpenParts parts = setup.parts();
        upkeep = parts.opened(new NodeUpkeep(config, storage, replication));
        StateComparison comparison = parts.opened(
                new StateComparison(storage, replication, config.upkeep().corruptCheckInterval()));
        ClockComparison clocks = new ClockComparison(storage, replication);
        LeaderMoves moves = new LeaderMoves(replication.group);
        OpenBackups backups = parts.opened(new OpenBackups(storage.directory, storage.identity, storage.state::freeze));
        LogMover logMover = parts.opened(new LogMover(replication.group));
        maintenance = new NodeMaintenance(
                upkeep.defragmenter,
                moves,
                backups,
                replication.gate,
                setup.logLevel(),
                clocks,
                logMover,
                NodeArchive.start(setup, storage, replication));
        members = new NodeMembers(storage, replication, config.limits().maxLearners());
        parts.opened(new MemberKeeper(members)).start();
        replication.group.answerJoins(new NodeJoins(config, storage, replication)::answer);
        SourceFollower follower = parts.opened(
                new SourceFollower(replication.site, new NodeSource(storage.state, replication), storage.clock));
        sites = new NodeSites(replication, follower);
        shares = new NodeShares(config, storage.state, replication, upkeep.space);
        Links links = parts.opened(shares.links);
        MemberLag lag = new MemberLag(
                replication::leads,
                replication.gate::appliedIndex,
                replication.writes::others,
                replication.link::askApplied);

        NodeWriters writers = new NodeWriters(storage.state, replication);

        clock = parts.opened(new NodeClock()); // opened last, so that it closes before the parts that it drives
        List<NodeClock.Ticked> ticked = new ArrayList<>(replication.ticked());
        ticked.addAll(List.of(
                lag::onTick,
                nowNanos -> upkeep.onTick(storage.clock.nanoTime()),
                nowNanos -> comparison.onTick(storage.clock.nanoTime()),
                nowNanos -> clocks.onTick(storage.clock.nanoTime()),
                moves::onTick,
                nowNanos -> logMover.onTick(),
                members::onTick,
                sites::onTick,
                nowNanos -> writers.onTick(storage.clock.nanoTime()),
                nowNanos -> links.onTick()));
        clock.start(ticked, new Idleness(storage.state, replication));
        storage.clock.onAdvance(() -> clock.tickNow(ticked));
        lag.register(setup.metrics());
        LiveMetrics metrics = new LiveMetrics(setup.metrics());
        members.register(metrics);
        upkeep.space.register(metrics);
        clocks.register(metrics);
        writers.register(metrics);
        sites.register(metrics, storage.state);
        new ShareMetrics(setup.metrics(), shares::shares, links).register();
    }
}
