package io.lockstep.node.raft;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.ReplicationWatchdog.Verdict;
import io.lockstep.node.raft.transport.AppendProgress;
import io.lockstep.node.raft.transport.PeerTransport;
import java.util.Comparator;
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
 * not wait. Both also drive the {@link RunKeeper}, and the second syncs the applied index for {@link AppliedEntries}.
 */
final class WatchdogThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchdogThread.class);

    private final GroupContext context;
    private final PeerTransport transport;
    private final Membership membership;
    private final ReplicationWatchdog watchdog;
    private final StallWatchdog stalls;
    private final RunKeeper runs;
    private final ScheduledExecutorService timer;
    private final ScheduledExecutorService stallTimer;

    WatchdogThread(GroupContext context, PeerTransport transport, Membership membership, RunKeeper runs) {
        this.runs = runs;
        this.context = context;
        this.transport = transport;
        this.membership = membership;
        this.watchdog = new ReplicationWatchdog(Math.max(
                TimeUnit.SECONDS.toNanos(10),
                5 * context.config().electionTimeout().toNanos()));
        this.timer = newTimer("raft-watchdog-" + context.config().me().idText());
        this.stallTimer = newTimer("raft-stalls-" + context.config().me().idText());
        this.stalls = new StallWatchdog(context, transport, heirs -> timer.execute(() -> handOverToOneOf(heirs)));
    }

    private static ScheduledExecutorService newTimer(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, name));
    }

    void start() {
        Runnable check = DaemonThreads.loggingFailure(LOG, "a check of replication failed", this::look);
        var unused = timer.scheduleWithFixedDelay(check, 1, 1, TimeUnit.SECONDS);
        Runnable tick = DaemonThreads.loggingFailure(LOG, "a check for a stall failed", this::tick);
        var unusedToo = stallTimer.scheduleWithFixedDelay(tick, 0, Pace.TICK_MILLIS, TimeUnit.MILLISECONDS);
        Runnable sync = DaemonThreads.loggingFailure(
                LOG, "the log's watermark file was not synced", new AppliedEntries(context)::syncSoon);
        var unusedAsWell = stallTimer.scheduleWithFixedDelay(sync, 1, AppliedEntries.SYNC_SECONDS, TimeUnit.SECONDS);
    }

    private void tick() {
        stalls.tick();
        runs.report(transport);
    }

    /** Transfers leadership directly, because the threads of {@link Membership} may be waiting for the disk. */
    private void handOverToOneOf(List<Long> heirs) {
        RaftNode node = context.life().running();
        heirs.stream()
                .max(Comparator.comparingLong(this::matchedIndex))
                .flatMap(context.view().members()::find)
                .filter(heir -> node != null && node.handOverTo(heir))
                .ifPresent(heir -> LOG.info("leadership goes to member {}", heir.idText()));
    }

    private long matchedIndex(long memberId) {
        return transport.progress(memberId).map(AppendProgress::matchedIndex).orElse(0L);
    }

    private void look() {
        RaftNode node = context.life().running();
        if (node == null) {
            return;
        }
        runs.saveNews();
        stalls.voters(node.newestVoters());
        node.requests().standIfLeaderIsGone();
        Verdict verdict = watchdog.check(
                System.nanoTime(), context.view().leads(), node.jraft().getLastLogIndex(), peers(node));
        if (verdict instanceof Verdict.HandOver handOver) {
            LOG.error(
                    "replication to member {} died; leadership goes to {}",
                    Long.toHexString(handOver.stuckMemberId()),
                    Long.toHexString(handOver.toMemberId()));
            var unused = membership.transferLeadership(handOver.toMemberId());
        } else if (verdict instanceof Verdict.Stop stop) {
            context.life().onFatal("replication to member " + Long.toHexString(stop.stuckMemberId()) + " died", null);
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
