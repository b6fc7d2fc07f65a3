package io.lockstep.node.raft.leadership;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.latency.LatencyMonitor;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Decision;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Reason;
import io.lockstep.node.raft.leadership.Observation.Peer;
import io.lockstep.node.raft.leadership.Observation.Role;
import io.lockstep.node.raft.leadership.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.leadership.StallRules.Work;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.timing.LongStepDetector;
import io.lockstep.node.raft.timing.ProgressMonitor;
import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import io.lockstep.node.raft.transport.PeerTransport;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Collects the {@link Observation}s on which the {@link LeadershipPolicy} bases its decisions. Only the watchdog thread
 * calls this class, unless a method's comment says otherwise.
 */
final class LeadershipObserver {
    /**
     * The call by which a member reports that its large packets are lost. Only the sender can detect the loss, so it
     * notifies the receiver. This way, a leader also learns that forwarded writes are not reaching it.
     */
    private static final String LOSS_KIND = "packet-loss";
    /**
     * A member reports that it can lead only if it has at most this many unapplied entries. The number exceeds what is
     * normally in flight under load.
     */
    private static final long MAX_UNAPPLIED_TO_LEAD = 256;

    private final GroupContext context;
    private final PeerTransport transport;
    private final LatencyMonitor latencies;
    private final PeerHealth health;
    private final CallbackProbe callbacks;
    private final LargePacketProbe largePackets;
    private final LongStepDetector longApply;
    private final Map<Work, ProgressMonitor> monitors = new EnumMap<>(Work.class);
    private final Map<Work, Level> levels = new EnumMap<>(Work.class);
    /** The members that have reported a loss. Added by event loops, removed by the watchdog. */
    private final Set<Long> lossReporters = ConcurrentHashMap.newKeySet();
    /** Written by the failover's thread, read by the watchdog and by event loops. */
    private volatile RaftMembers configuration = new RaftMembers(Set.of(), Set.of());

    LeadershipObserver(GroupContext context, PeerTransport transport, LatencyMonitor latencies) {
        this.context = context;
        this.transport = transport;
        this.latencies = latencies;
        this.longApply = new LongStepDetector(context.view().applying());
        // Use the client event loops, because those of the peer port may be waiting for JRaft's lock.
        this.health = new PeerHealth(transport.clientCalls(), context.config().deadPeerTimeout());
        this.callbacks = new CallbackProbe(transport, context.config().deadPeerTimeout(), this::reachesMajorityWithout);
        this.largePackets = new LargePacketProbe(transport, context.config().deadPeerTimeout());
        transport.calls().handle(PeerHealth.KIND, (from, payload) -> health.respond());
        transport.calls().handle(LOSS_KIND, (from, payload) -> {
            context.view().members().find(from).ifPresent(member -> lossReporters.add(from));
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    /** Waits for JRaft's lock, so the failover's thread calls it. */
    void readConfiguration(RaftNode node) {
        configuration = node.configuration().newest();
        transport.setOtherVoters(otherVoters());
    }

    /** Call it once in each tick, because the monitors count time in ticks. */
    void sampleWork(RaftNode node) {
        boolean applyComputes = longApply.tick();
        context.view().setInLongCommand(applyComputes);
        sample(Work.LOG, node.logWrites().stepCounter(), false);
        sample(Work.VOTE, node.voteWrites().stepCounter(), false);
        sample(Work.FLUSH, context.state().flushCounter(), false);
        sample(Work.APPLY, context.view().applying().stepCounter(), applyComputes);
    }

    private void sample(Work work, long stepCounter, boolean computes) {
        ProgressMonitor monitor = monitors.computeIfAbsent(
                work,
                any -> new ProgressMonitor(work.timeoutMillis(context.config().electionTimeout())));
        levels.put(work, monitor.tick(stepCounter, computes));
    }

    Observation observe(RaftNode node, Role role, Map<Reason, Long> wishes) {
        RaftMembers known = configuration;
        List<Peer> peers = new ArrayList<>();
        Set<Long> lossyLinks = new HashSet<>();
        for (PeerMember member : context.view().members().members()) {
            long id = member.memberId();
            if (pollLoss(id)) {
                lossyLinks.add(id);
            }
            if (!member.equals(context.config().me()) && known.has(member.address())) {
                peers.add(new Peer(
                        progress(id, known.voters().contains(member.address())),
                        fitness(id),
                        health.of(id),
                        latencies.linksOf(id),
                        callbacks.of(id)));
            }
        }
        boolean votes = known.voters().contains(context.config().me().address());
        var self = new Observation.Self(
                role,
                node.term(),
                votes,
                node.durableIndex(),
                context.state().isDamaged(),
                levels,
                transport.timeouts().callbackNanos());
        return new Observation(self, peers, lossyLinks, wishes);
    }

    /** Tells the others whether this member is healthy, and asks them what the next observation needs. */
    void exchangeReports(RaftNode node, Decision decision) {
        health.setOwn(decision.health());
        if (decision.asksHealth()) {
            health.ask(otherVoters());
        } else {
            health.forget();
        }
        if (decision.asksForCallbacks()) {
            callbacks.ask(otherVoters());
        }
        largePackets.send(decision.probedLinks());
        latencies.tick(() -> new LatencyMonitor.LocalState(
                node.log(),
                context.view().leadership(),
                otherVoters(),
                decision.health() == Observation.Health.HEALTHY
                        && node.durableIndex() - context.state().appliedIndex() <= MAX_UNAPPLIED_TO_LEAD,
                transport.transferNanos()));
    }

    /** Asks the member whether it is there. Any thread may call this. */
    CompletableFuture<Boolean> responds(long id) {
        return health.responds(id);
    }

    /** Any thread may call this. */
    Fitness fitness(long id) {
        long recentNanos =
                System.nanoTime() - context.config().electionTimeout().toNanos() / 4;
        boolean hasEntries = transport.matchedIndex(id) >= context.state().appliedIndex()
                || transport
                        .progress(id)
                        .filter(progress -> progress.hasAllCommittedAt(recentNanos))
                        .isPresent();
        return new Fitness(
                hasEntries && transport.answers(id),
                latencies.canLead(id),
                !transport.cpu().isShort(id),
                TimeUnit.NANOSECONDS.toSeconds(transport.connectedNanos(id)),
                transport.matchedIndex(id));
    }

    private PeerProgress progress(long id, boolean votes) {
        return transport
                .progress(id)
                .map(link -> new PeerProgress(
                        id, votes, transport.isUsable(id), link.matchedIndex(), link.lastActivityNanos()))
                .orElseGet(() -> new PeerProgress(id, votes, false, 0, System.nanoTime()));
    }

    private boolean pollLoss(long memberId) {
        if (!transport.pollLostLargePackets(memberId)) {
            return lossReporters.remove(memberId);
        }
        // The loss has ended one of these two connections, or neither.
        transport.calls().notify(memberId, LOSS_KIND, ByteString.EMPTY);
        transport.clientCalls().notify(memberId, LOSS_KIND, ByteString.EMPTY);
        return true;
    }

    /** Any thread may call this. */
    private boolean reachesMajorityWithout(long memberId) {
        List<Long> others = otherVoters();
        long reached = others.stream()
                .filter(voter -> voter != memberId && transport.isUsable(voter))
                .count();
        return 2 * (reached + 1) > others.size() + 1;
    }

    private List<Long> otherVoters() {
        Set<PeerAddress> voters = configuration.voters();
        return context.view().members().members().stream()
                .filter(member -> !member.equals(context.config().me()) && voters.contains(member.address()))
                .map(PeerMember::memberId)
                .toList();
    }
}
