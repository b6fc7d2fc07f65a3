package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.boot.metrics.RaftGroupMetrics;
import io.lockstep.node.boot.ports.ListenAddresses;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.directory.ReplicatedStateMachine;
import io.lockstep.node.datadir.identity.BootstrapMarkerFile;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.RaftCallbacks;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.rpc.kv.SiteFencedSubmitter;
import io.lockstep.node.serve.expiry.KeepAliveBatcher;
import io.lockstep.node.serve.expiry.LeaseAgeSync;
import io.lockstep.node.serve.expiry.LeaseCluster;
import io.lockstep.node.serve.expiry.LeaseExpirer;
import io.lockstep.node.serve.expiry.RaftLeaseCluster;
import io.lockstep.node.serve.expiry.RenewalForwarder;
import io.lockstep.node.serve.members.LeaderChangeNotifier;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.serve.members.RaftGroupHandle;
import io.lockstep.node.serve.propose.AckAllTracker;
import io.lockstep.node.serve.propose.FeatureLevelGate;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.serve.propose.ProposerLimits;
import io.lockstep.node.serve.read.CommitIndexQuery;
import io.lockstep.node.serve.read.ReadGate;
import io.lockstep.node.serve.read.ReadLimits;
import io.lockstep.node.serve.read.ReadPosition;
import io.lockstep.node.serve.read.ReadPositionQuery;
import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.serve.read.StalenessBoundRefresher;
import io.lockstep.node.site.role.LocalSiteContext;
import io.lockstep.node.site.role.SiteLeadershipGuard;
import io.lockstep.node.site.role.SourceUserCopier;
import io.lockstep.node.site.role.StandbyCapacity;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SourceRevisionQuery;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.SiteRecord;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The second stage of a node's start: the write path, the read gate, lease expiry, and the Raft group below them. */
final class ReplicationStage {
    final EventLoops clientLoops;
    final RemoteSiteClients site;
    final LocalSiteContext localSiteContext;
    final SourceUserCopier userCopier;
    final SiteLeadershipGuard leadershipGuard;

    final RaftGroupHandle groupHandle;
    final Proposer proposer;
    final AckAllTracker ackTracker;
    final SharedPrefixWaiters shareWaiters;
    final SiteFencedSubmitter submitter;

    final FaultInjectionDecorator.All decorators = FaultInjectionDecorator.All.onClassPath();
    final CommitIndexQuery committed;
    final ReadGate gate;
    final StalenessBoundRefresher boundRefresher;

    final LeaseExpirer expirer;
    final KeepAliveBatcher keepAlives;
    final LeaseAgeSync leaseAges;
    private final RenewalForwarder renewals;

    final LeaderChangeNotifier leadership;
    final ReplicatedStateMachine stateMachine;
    final RaftGroup group;
    final LocalMember member;

    ReplicationStage(StartupContext context, StorageStage storage) throws IOException, RaftStartException {
        long startNanos = System.nanoTime();
        NodeConfig config = context.config();
        CloseableStack parts = context.parts();
        long memberId = storage.identity.memberId();
        CompletionExecutors completionExecutors = storage.completionExecutors;
        MaintenanceClock clock = storage.clock;

        clientLoops = parts.opened(EventLoops.forClients());
        completionExecutors.serve(clientLoops::current);
        site = parts.opened(new RemoteSiteClients(config.site(), clientLoops));

        groupHandle =
                new RaftGroupHandle(memberId, clock, view -> NodeIdentity.group(view.members(), view.goneMembers()));
        BootstrapMarkerFile bootstrap =
                BootstrapMarkerFile.of(storage.directory, storage.identity, storage.state.revision());
        proposer = parts.opened(newProposer(context, storage, new Levels(storage, bootstrap.level())));

        double drift = config.maxClockDrift();
        StalenessBound bound = decorators.wrap(new StalenessBound(drift), (each, plain) -> each.bound(plain, drift));
        ReadLimits limits = ReadLimits.of(config.electionTimeout());
        committed = new CommitIndexQuery(groupHandle, limits);
        ReadPositionQuery query = decorators.<ReadPositionQuery>wrap(committed, FaultInjectionDecorator::query);
        SourceRevisionQuery source = new SourceRevisionQuery(site, storage.state::revision, limits.sourceTimeout());
        gate = parts.opened(new ReadGate(
                new ReadGate.Questions(query, source),
                completionExecutors::forCurrentThread,
                limits,
                bound,
                () -> context.admission().report("read_barrier", ClientId.NODE)));
        LocalSiteContext.Setup siteSetup = new LocalSiteContext.Setup(
                storage.identity.clusterId(),
                config.site().lease(),
                bootstrap.revision(),
                storage::level,
                clock,
                new StandbyCapacity(storage.leaseClock::leases, () -> storage.heaps.get()),
                new LocalSiteContext.Security(
                        new ListenAddresses(config).requiresClientCertificates(),
                        config.site().certificate().isPresent(),
                        config.site().allowsOpen()));
        localSiteContext = new LocalSiteContext(siteSetup, storage::view, proposer::propose, clientLoops::any);
        userCopier = new SourceUserCopier(localSiteContext);
        leadershipGuard = parts.opened(new SiteLeadershipGuard(localSiteContext, site, gate::awaitCluster));
        boundRefresher = new StalenessBoundRefresher(gate, bound);

        ackTracker =
                parts.opened(new AckAllTracker(groupHandle::askApplied, config.electionTimeout(), context.admission()));
        shareWaiters = new SharedPrefixWaiters(
                completionExecutors.pool(), completionExecutors::forCurrentThread, context.admission());
        submitter = new SiteFencedSubmitter(memberId, proposer, ackTracker, storage.state, leadershipGuard);

        expirer = new LeaseExpirer(
                storage.leaseClock, this::leadershipOfAllSites, this::confirmExpiries, proposer::propose);

        storage.events.connect(new ApplyEventDispatcher.Calls(proposer, gate, this::onView));
        gate.onPublished(new ReadPosition(storage.state.appliedIndex(), storage.state.revision()));
        leadership = new LeaderChangeNotifier(proposer, gate);
        stateMachine = new ReplicatedStateMachine(storage.state, storage.disks::hasSpaceForSnapshot);
        group = parts.opened(startGroup(context, storage));
        completionExecutors.serve(group.messenger()::currentEventLoop);
        groupHandle.connect(group, proposer, committed, gate);
        proposer.start(group.sender());
        member = new LocalMember(memberId, group, storage.state, proposer, gate, clock);

        LeaseCluster cluster = new RaftLeaseCluster(
                member,
                leadershipGuard::isFenced,
                context.admission().connectingClients(),
                clientLoops::openConnections);
        leaseAges = new LeaseAgeSync(storage.leaseClock, cluster, config.heartbeatInterval(), startNanos);
        renewals = new RenewalForwarder(cluster, submitter::renew);
        group.messenger().handle(LeaseAgeSync.KIND, (from, payload) -> leaseAges.answer(System.nanoTime()));
        group.messenger().handle(RenewalForwarder.KIND, (from, payload) -> renewals.answer(payload, System.nanoTime()));
        keepAlives = new KeepAliveBatcher(renewals::renew, System::nanoTime, context.admission());
    }

    private record Levels(StorageStage storage, int bootstrapLevel) implements FeatureLevelGate {
        @Override
        public ClusterFeatureLevel cluster() {
            return storage.level();
        }
    }

    private Proposer newProposer(StartupContext context, StorageStage storage, FeatureLevelGate levels) {
        return new Proposer(
                storage.identity.memberId(),
                storage.bootId,
                ProposerLimits.defaults(context.config().electionTimeout()),
                groupHandle,
                decorators.wrap(levels, FaultInjectionDecorator::levels),
                storage.completionExecutors::forCurrentThread,
                context.admission());
    }

    private RaftGroup startGroup(StartupContext context, StorageStage storage) throws RaftStartException {
        return RaftGroup.start(
                ComponentConfigs.raft(
                        context.config(),
                        storage.identity,
                        membersOnDisk(storage),
                        storage.directory,
                        context.peerFaults()),
                clientLoops,
                new RaftCallbacks(
                        stateMachine,
                        leadership,
                        context.fatal(),
                        new RaftGroupMetrics(context.metrics(), storage.identity.memberId())));
    }

    private GroupMembers membersOnDisk(StorageStage storage) {
        try (ReadView view = storage.view()) {
            onView(view);
            return NodeIdentity.group(
                    view.members().isEmpty() ? storage.identity.firstMembers() : view.members(), view.goneMembers());
        }
    }

    /** Passes on a view's members, site record and shared prefixes. Called during startup, and then by the apply thread. */
    private void onView(ReadView view) {
        groupHandle.onView(view);
        site.onRecord(view.site());
        gate.onSite(view.site());
        shareWaiters.onView(view.shares());
    }

    /** The callbacks that the clock thread must run on every tick. */
    List<TickScheduler.TickListener> ticked() {
        return List.of(
                proposer::onTick,
                nowNanos -> gate.onCpuPressure(group.isShortOfCpu(), group.timeoutExtensionNanos()),
                nowNanos -> gate.onTick(nowNanos, groupHandle.hasLeader()),
                boundRefresher::onTick,
                ackTracker::onTick,
                shareWaiters::onTick,
                leadershipGuard::onTick,
                leaseAges::onTick,
                expirer::onTick,
                renewals::onTick,
                keepAlives::onTick);
    }

    /**
     * Returns the leadership that decides whether this node may expire leases and compact history. Only the leader of a
     * leading site may; a standby gets both from its source.
     */
    private RaftLeadership leadershipOfAllSites() {
        return site.record().getRole() == SiteRecord.Role.LEADS ? groupHandle.leadership() : RaftLeadership.NONE;
    }

    /** A leader that may be missing renewals confirms nothing, and the expirer asks again at its next tick. */
    private CompletableFuture<?> confirmExpiries(long deadlineNanos) {
        return group.transfers().delaysExpiries()
                ? CompletableFuture.failedFuture(new KvException.Failed(KvError.LEADER_CHANGED))
                : gate.awaitCluster(deadlineNanos);
    }

    /** Whether this node leads its cluster, and its cluster is the leading site. */
    boolean leadsAllSites() {
        return leadershipOfAllSites().self();
    }
}
