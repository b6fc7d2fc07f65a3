package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.clock.UpkeepClock;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.boot.metrics.GroupMetrics;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.directory.GroupState;
import io.lockstep.node.datadir.identity.BootstrapMark;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.RaftGroup;
import io.lockstep.node.raft.RaftOwner;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.rpc.ShareWaits;
import io.lockstep.node.rpc.kv.FencedWrites;
import io.lockstep.node.serve.expiry.Expiry;
import io.lockstep.node.serve.expiry.Renewals;
import io.lockstep.node.serve.propose.AppliedElsewhere;
import io.lockstep.node.serve.propose.Levels;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.serve.propose.ProposerLimits;
import io.lockstep.node.serve.propose.Replication;
import io.lockstep.node.serve.read.BoundProbe;
import io.lockstep.node.serve.read.CommittedIndex;
import io.lockstep.node.serve.read.Position;
import io.lockstep.node.serve.read.ReadGate;
import io.lockstep.node.serve.read.ReadLimits;
import io.lockstep.node.serve.read.RoundQuestion;
import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.site.role.LeadCheck;
import io.lockstep.node.site.role.ThisSite;
import io.lockstep.node.site.source.FollowedSite;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.SiteRecord;
import java.io.File;
import java.io.IOException;
import java.util.List;

/** The second stage of a node's start: the write path, the read gate, lease expiry, and the Raft group below them. */
final class NodeReplication {
    final UpkeepClock clock;
    final EventLoops clientLoops;
    final FollowedSite site;
    final ThisSite thisSite;
    final LeadCheck lead;

    final GroupLink link;
    final Proposer proposer;
    final AppliedElsewhere elsewhere;
    final ShareWaits shareWaits;
    final FencedWrites writes;

    final Decorator.All decorators = Decorator.All.onClassPath();
    final ReadGate gate;
    final BoundProbe probe;

    final Expiry expiry;
    final NodeLeases leases;

    final LeadershipEvents leadership;
    final GroupState groupState;
    final RaftGroup group;

    NodeReplication(NodeSetup setup, NodeStorage storage) throws IOException, RaftStartException {
        NodeConfig config = setup.config();
        OpenParts parts = setup.parts();
        long memberId = storage.identity.memberId();
        AnswerThreads answers = storage.answers;
        clock = storage.clock;

        clientLoops = parts.opened(EventLoops.forClients());
        answers.serve(clientLoops::here);
        site = parts.opened(new FollowedSite(config.site(), clientLoops));

        link = new GroupLink(memberId, clock);
        proposer = parts.opened(newProposer(config, storage));

        double drift = config.maxClockDrift();
        StalenessBound bound = decorators.wrap(new StalenessBound(drift), (each, plain) -> each.bound(plain, drift));
        ReadLimits limits = ReadLimits.of(config.electionTimeout());
        CommittedIndex committed = new CommittedIndex(link, limits);
        RoundQuestion question = decorators.<RoundQuestion>wrap(committed, Decorator::question);
        SourceRevision source = new SourceRevision(site, storage.state::revision, limits.sourcePatience());
        gate = parts.opened(new ReadGate(new ReadGate.Questions(question, source), answers::here, limits, bound));
        BootstrapMark bootstrap = BootstrapMark.of(storage.directory, storage.identity, storage.state.revision());
        ThisSite.Setup siteSetup = new ThisSite.Setup(
                storage.identity.clusterId(),
                config.site().lease(),
                bootstrap.revision(),
                bootstrap.level(),
                storage::level,
                clock);
        thisSite = new ThisSite(siteSetup, storage::view, proposer::propose, clientLoops::any);
        lead = parts.opened(new LeadCheck(thisSite, site, gate::awaitCluster));
        probe = new BoundProbe(gate, bound);

        elsewhere = parts.opened(new AppliedElsewhere(link::askApplied, config.electionTimeout()));
        shareWaits = new ShareWaits(answers.pool(), answers::here);
        writes = new FencedWrites(memberId, proposer, elsewhere, storage.state, lead);

        expiry = new Expiry(storage.leaseClock, this::leadershipOfAllSites, gate::awaitCluster, proposer::propose);
        leases = new NodeLeases(
                storage.leaseClock,
                new Renewals(writes::renew, System::nanoTime),
                NodeLeases.minTtlSeconds(config.electionTimeout()));

        storage.events.connect(new AppliedEvents.Calls(proposer, gate, this::onView));
        gate.onPublished(new Position(storage.state.appliedIndex(), storage.state.revision()));
        leadership = new LeadershipEvents(proposer, gate);
        File disk = storage.directory.toFile();
        groupState = new GroupState(
                storage.state, () -> disk.getUsableSpace() - config.upkeep().minFreeBytes(disk.getTotalSpace()));
        group = parts.opened(startGroup(setup, storage));
        answers.serve(group.messenger()::loopHere);
        link.connect(group, proposer, committed, gate);
        proposer.start(group.sender());
    }

    private Proposer newProposer(NodeConfig config, NodeStorage storage) {
        return new Proposer(
                storage.identity.memberId(),
                storage.bootId,
                ProposerLimits.defaults(config.electionTimeout()),
                link,
                decorators.<Levels>wrap(storage::level, Decorator::levels),
                storage.answers::here);
    }

    private RaftGroup startGroup(NodeSetup setup, NodeStorage storage) throws RaftStartException {
        return RaftGroup.start(
                PartConfigs.raft(
                        setup.config(), storage.identity, membersOnDisk(storage), storage.directory, setup.cut()),
                clientLoops,
                new RaftOwner(groupState, leadership, setup.fatal(), new GroupMetrics(setup.metrics())));
    }

    private GroupMembers membersOnDisk(NodeStorage storage) {
        try (ReadView view = storage.view()) {
            onView(view);
            return NodeIdentity.group(
                    view.members().isEmpty() ? storage.identity.firstMembers() : view.members(), view.goneMembers());
        }
    }

    /** Passes on a view's members, site record and shared prefixes. Called during startup, and then by the apply thread. */
    private void onView(ReadView view) {
        link.onView(view);
        site.onRecord(view.site());
        gate.onSite(view.site());
        shareWaits.onView(view.shares());
    }

    /** The callbacks that the clock thread must run on every tick. */
    List<NodeClock.Ticked> ticked() {
        return List.of(
                proposer::onTick,
                nowNanos -> gate.onTick(nowNanos, link.hasLeader()),
                probe::onTick,
                elsewhere::onTick,
                shareWaits::onTick,
                lead::onTick,
                expiry::onTick,
                leases.renewals()::onTick);
    }

    /**
     * Tells whether this node may expire leases and compact history. Only the leader of a leading site may; a standby
     * gets both from its source.
     */
    private Replication.Leadership leadershipOfAllSites() {
        return site.record().getRole() == SiteRecord.Role.LEADS ? link.leadership() : Replication.Leadership.NONE;
    }

    /** Whether this node leads its cluster, and its cluster is the leading site. */
    boolean leadsAllSites() {
        return leadershipOfAllSites().self();
    }

    /** Whether this node leads its cluster now. */
    boolean leads() {
        return group.leadership().self();
    }
}
