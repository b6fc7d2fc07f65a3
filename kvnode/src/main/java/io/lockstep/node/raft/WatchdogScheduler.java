package io.lockstep.node.raft;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.ReplicationWatchdog.Verdict;
import io.lockstep.node.raft.latency.LatencyMonitor;
import io.lockstep.node.raft.transport.PeerTransport;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the watchdogs on two timer threads. The first checks once a second for a silent leader, and acts on the verdicts
 * of {@link ReplicationWatchdog}; it may wait for JRaft's lock. The second runs the {@link StallWatchdog}, which must
 * not wait. Both also drive the {@link DiskRollbackDetector}, and the second syncs the applied index for {@link StartupLogReplay}.
 */
final class WatchdogScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchdogScheduler.class);

    private final GroupContext context;
    private final PeerTransport transport;
    private final RaftMembershipAdmin membership;
    private final ReplicationWatchdog watchdog;
    private final StallWatchdog stalls;
    private final LatencyMonitor latencies;
    private final DiskRollbackDetector rollbackDetector;
    private final ScheduledExecutorService timer;
    private final ScheduledExecutorService stallTimer;

    WatchdogScheduler(
            GroupContext context,
            PeerTransport transport,
            RaftMembershipAdmin membership,
            DiskRollbackDetector rollbackDetector) {
        this.rollbackDetector = rollbackDetector;
        this.context = context;
        this.transport = transport;
        this.membership = membership;
        this.watchdog = new ReplicationWatchdog(Math.max(
                TimeUnit.SECONDS.toNanos(10),
                5 * context.config().electionTimeout().toNanos()));
        this.timer = newTimer("raft-watchdog-" + context.config().me().idText());
        this.stallTimer = newTimer("raft-stalls-" + context.config().me().idText());
        // The round trips use the event loops of the peer port, which no crowd of clients keeps busy.
        this.latencies = new LatencyMonitor(context.config(), transport.calls(), transport.cpu(), timer);
        this.stalls = new StallWatchdog(
                context, transport, latencies, candidates -> timer.execute(() -> handOverToOneOf(candidates)));
    }

    private static ScheduledExecutorService newTimer(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, name));
    }

    LatencyMonitor latencies() {
        return latencies;
    }

    Successors successors() {
        return new Successors(context, transport, latencies);
    }

    void start() {
        Runnable check = DaemonThreads.loggingFailure(LOG, "a check of replication failed", this::checkReplication);
        timer.scheduleWithFixedDelay(check, 1, 1, TimeUnit.SECONDS);
        Runnable tick = DaemonThreads.loggingFailure(LOG, "a check for a stall failed", this::tick);
        stallTimer.scheduleWithFixedDelay(tick, 0, ProgressMonitor.TICK_MILLIS, TimeUnit.MILLISECONDS);
        Runnable sync = DaemonThreads.loggingFailure(
                LOG, "the log's watermark file was not synced", new StartupLogReplay(context)::syncSoon);
        stallTimer.scheduleWithFixedDelay(sync, 1, StartupLogReplay.SYNC_SECONDS, TimeUnit.SECONDS);
    }

    private void tick() {
        stalls.tick();
        rollbackDetector.report(transport);
    }

    /** Transfers leadership directly, because the threads of {@link RaftMembershipAdmin} may be waiting for the disk. */
    private void handOverToOneOf(List<Long> candidates) {
        RaftNode node = context.lifecycle().running();
        successors()
                .bestOf(candidates)
                .filter(transferee -> node != null && node.handOverTo(transferee))
                .ifPresent(transferee -> LOG.info("leadership goes to member {}", transferee.idText()));
    }

    private void checkReplication() {
        RaftNode node = context.lifecycle().running();
        if (node == null) {
            return;
        }
        rollbackDetector.saveReports();
        stalls.voters(node.newestVoters());
        node.jraft().startTimerIfPromoted();
        Verdict verdict = watchdog.check(System.nanoTime(), context.view().leads(), node.durableIndex(), peers(node));
        if (verdict instanceof Verdict.HandOver handOver) {
            LOG.error(
                    "replication to member {} died; leadership goes to {}",
                    Long.toHexString(handOver.stuckMemberId()),
                    Long.toHexString(handOver.toMemberId()));
            membership.transferLeadership(handOver.toMemberId());
        } else if (verdict instanceof Verdict.Stop stop) {
            context.lifecycle()
                    .onFatal("replication to member " + Long.toHexString(stop.stuckMemberId()) + " died", null);
        }
    }

    private List<PeerProgress> peers(RaftNode node) {
        RaftMembers configuration = node.configuration().current().orElse(new RaftMembers(Set.of(), Set.of()));
        return context.view().members().members().stream()
                .filter(member -> configuration.has(member.address()))
                .flatMap(member -> transport.progress(member.memberId()).stream()
                        .map(progress -> new PeerProgress(
                                member.memberId(),
                                configuration.voters().contains(member.address()),
                                transport.isUsable(member.memberId()),
                                progress.matchedIndex(),
                                progress.lastActivityNanos())))
                .toList();
    }

    @Override
    public void close() {
        stallTimer.shutdownNow();
        timer.shutdownNow();
    }
}
