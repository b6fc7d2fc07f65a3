package io.lockstep.node.raft;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.ProgressMonitor.Level;
import io.lockstep.node.raft.StallRules.Verdict;
import io.lockstep.node.raft.StallRules.Voters;
import io.lockstep.node.raft.StallRules.Work;
import io.lockstep.node.raft.latency.LatencyMonitor;
import io.lockstep.node.raft.transport.PeerTransport;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the progress of this member's work on each tick, and acts on the verdict of {@link StallRules}. Its thread
 * never takes JRaft's lock, which is held while a vote is written.
 */
final class StallWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatchdog.class);

    /** More entries than are in flight under load. */
    private static final long MAX_UNAPPLIED_TO_LEAD = 256;

    private final GroupContext context;
    private final PeerTransport transport;
    private final Consumer<List<Long>> handOver;
    private final PeerHealth peers;
    private final LatencyMonitor latencies;
    private final Map<Work, ProgressMonitor> monitors = new EnumMap<>(Work.class);
    private final LongStepDetector longApply;
    private final PacketLossMonitor packetLoss;
    private final long electionTicks;

    /** Written once a second by the thread that may wait for JRaft's lock, read by the watchdog. */
    private volatile Set<PeerAddress> voters = Set.of();

    private Verdict verdict = Verdict.HEALTHY;
    /** For how many ticks this member has known that another one should lead. */
    private long yieldingTicks;

    /** @param handOver transfers leadership to one of the given members, on another thread */
    StallWatchdog(
            GroupContext context, PeerTransport transport, LatencyMonitor latencies, Consumer<List<Long>> handOver) {
        this.latencies = latencies;
        this.context = context;
        this.transport = transport;
        this.handOver = handOver;
        this.longApply = new LongStepDetector(context.view().applying());
        this.packetLoss = new PacketLossMonitor(context, transport);
        // Use the client event loops, because those of the peer port may be waiting for JRaft's lock.
        this.peers = new PeerHealth(transport.clientCalls(), context.config().deadPeerTimeout());
        this.electionTicks = Math.max(1, context.config().electionTimeout().toMillis() / ProgressMonitor.TICK_MILLIS);

        transport.calls().handle(PeerHealth.KIND, (from, payload) -> peers.answer());
    }

    void voters(Set<PeerAddress> current) {
        voters = current;
        transport.setOtherVoters(otherVoters());
    }

    void tick() {
        RaftNode node = context.lifecycle().running();
        if (node == null) {
            return;
        }
        boolean applyComputes = longApply.tick();
        context.view().setInLongCommand(applyComputes);
        Map<Work, Level> levels = new EnumMap<>(Work.class);
        for (Work work : Work.values()) {
            levels.put(work, levelOf(work, node, applyComputes));
        }
        List<Long> healthy = List.of();
        boolean isHealthy =
                !context.state().isDamaged() && levels.values().stream().allMatch(level -> level == Level.HEALTHY);
        if (isHealthy) {
            peers.selfIsHealthy();
        } else {
            healthy = peers.selfIsSlow(otherVoters());
        }
        latencies
                .tick(() -> new LatencyMonitor.LocalState(
                        node.log(),
                        context.view().leadership(),
                        otherVoters(),
                        isHealthy && node.durableIndex() - context.state().appliedIndex() <= MAX_UNAPPLIED_TO_LEAD,
                        transport.transferNanos()))
                .ifPresent(faster -> handOver.accept(List.of(faster)));
        Verdict next = StallRules.judge(verdict, levels, new Voters(voters.size(), healthy.size()));
        yieldLeadership(node, next, healthy);
        report(next);
    }

    private Level levelOf(Work work, RaftNode node, boolean applyComputes) {
        return switch (work) {
            case LOG -> monitorOf(work).tick(node.logWrites().stepCounter(), false);
            case VOTE -> monitorOf(work).tick(node.voteWrites().stepCounter(), false);
            case FLUSH -> monitorOf(work).tick(context.state().flushCounter(), false);
            case APPLY -> monitorOf(work).tick(context.view().applying().stepCounter(), applyComputes);
            case REPLICATION -> packetLoss.tick(node.term(), otherVoters());
        };
    }

    private ProgressMonitor monitorOf(Work work) {
        return monitors.computeIfAbsent(
                work,
                any -> new ProgressMonitor(work.timeoutMillis(context.config().electionTimeout())));
    }

    private List<Long> otherVoters() {
        return context.view().members().members().stream()
                .filter(member -> !member.equals(context.config().me()) && voters.contains(member.address()))
                .map(PeerMember::memberId)
                .toList();
    }

    /**
     * Gives up leadership. A transfer is quickest, but JRaft refuses it while a configuration waits to be applied, as
     * after each election. So after one election timeout the leader also falls silent, and the others elect a new one.
     */
    private void yieldLeadership(RaftNode node, Verdict next, List<Long> healthy) {
        // A damaged member still votes and serves what it can read, but nobody could catch up from its snapshot.
        boolean handsOver = next.handsOver() || (context.state().isDamaged() && !healthy.isEmpty());
        if (handsOver && node.jraft().isLeader(false) && yieldingTicks % (3 * electionTicks) == 0) {
            handOver.accept(healthy);
        }
        yieldingTicks = handsOver ? yieldingTicks + 1 : 0;
        transport.stallFilter().set(next.abstains(), next.abstains() && yieldingTicks > electionTicks);
    }

    private void report(Verdict next) {
        if (next.equals(verdict)) {
            return;
        }
        context.view().stall(next.trouble(), next.abstains());
        if (next.isStalled() != verdict.isStalled()) {
            // Log on another thread, because the log file may be on the disk that hangs.
            DaemonThreads.newThread(() -> log(next), "raft-stall-report").start();
        }
        verdict = next;
    }

    private void log(Verdict changed) {
        RaftConfig config = context.config();
        if (!changed.isStalled()) {
            LOG.info("{} is no longer stalled", config.title());
            return;
        }
        LOG.error(
                "{} is stalled: {}; check {}. {}",
                config.title(),
                changed.trouble(),
                changed.trouble().equals(Work.REPLICATION.trouble) ? "their MTU" : "the disk of " + config.directory(),
                changed.handsOver()
                        ? "It will not lead until it has recovered"
                        : "It keeps its role, because there is no majority of healthy members to take over");
    }
}
