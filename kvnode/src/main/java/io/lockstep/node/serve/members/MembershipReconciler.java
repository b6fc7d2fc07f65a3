package io.lockstep.node.serve.members;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.MemberRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles Raft's configuration with the replicated member list while this member is the leader. It executes the
 * steps that {@link MembershipPlanner} chooses, one at a time.
 */
public final class MembershipReconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);
    private static final long LOOK_MILLIS = 50;

    /** The interval between plans while no member is joining or leaving, and the last plan found nothing to do. */
    private static final long CALM_LOOK_MILLIS = 250;
    /** The pause after a failed change of Raft's configuration. */
    private static final long PAUSE_MILLIS = 500;
    /**
     * How long to wait for a change of Raft's configuration before planning the next one. Planning early is safe,
     * because Raft refuses a second change while the first is in progress.
     */
    private static final long STEP_SECONDS = 20;
    /** If a new member has received no data for this long, the leader offers it a snapshot again. */
    private static final long OFFER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What the reconciler needs from the node. Any thread may call these methods, and they must not block. */
    public interface Cluster {
        long self();

        boolean leads();

        /** Returns the member list as this node has applied it. */
        List<MemberRecord> list();

        PeerAddress addressOf(MemberRecord member);

        /** Returns Raft's configuration, or empty if this member does not lead. */
        Optional<RaftMembers> configuration();

        boolean reaches(long memberId);

        /** Whether the member has all entries but the last few. */
        boolean caughtUp(long memberId);

        /** Whether the member has acknowledged no log entry and is not being sent a snapshot. */
        boolean hasNothing(long memberId);

        CompletableFuture<?> offerSnapshot();

        CompletableFuture<?> change(MemberChange change, PeerAddress member);

        Comparator<Long> fitnessToLead();

        CompletableFuture<?> handOver(long toMemberId);

        CompletableFuture<?> report(AdvanceMember step);
    }

    private final Cluster cluster;
    private final ScheduledExecutorService thread;
    /** When each new member was last offered a snapshot. Only this class's thread uses this field and the next one. */
    private final Map<Long, Long> offeredNanos = new HashMap<>();

    private CompletableFuture<?> underway = CompletableFuture.completedFuture(null);

    public MembershipReconciler(Cluster cluster) {
        this.cluster = cluster;
        this.thread =
                Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, "lockstep-members"));
    }

    public void start() {
        thread.execute(this::look);
    }

    private void look() {
        CompletableFuture<?> before = underway;
        boolean calm = false;
        try {
            calm = before.isDone()
                    && cluster.list().stream().allMatch(member -> member.getStage() == MemberRecord.Stage.SETTLED);
            if (!cluster.leads()) {
                offeredNanos.clear();
            } else if (underway.isDone()) {
                step();
            }
        } catch (RuntimeException e) {
            LOG.error("a membership change failed", e);
        }
        thread.schedule(this::look, calm && underway == before ? CALM_LOOK_MILLIS : LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void step() {
        List<MemberRecord> list = cluster.list();
        Optional<RaftMembers> raft = cluster.configuration();
        if (raft.isEmpty()) {
            return;
        }
        MembershipPlanner.PeerStatus peers = new MembershipPlanner.PeerStatus(
                cluster.self(), cluster::reaches, cluster::caughtUp, cluster.fitnessToLead());
        MembershipStep step = MembershipPlanner.next(list, raft.get(), cluster::addressOf, peers);
        if (step instanceof MembershipStep.Nothing) {
            offerAgain(list, raft.get());
            return;
        }
        LOG.info("members: {}", step);
        underway = make(step).orTimeout(STEP_SECONDS, TimeUnit.SECONDS).exceptionallyCompose(failure -> {
            LOG.info("members: {} failed, will try again: {}", step, String.valueOf(failure.getMessage()));
            return CompletableFuture.supplyAsync(
                    () -> null, CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        });
    }

    private CompletableFuture<?> make(MembershipStep step) {
        return switch (step) {
            case MembershipStep.Nothing _ -> CompletableFuture.completedFuture(null);
            case MembershipStep.Report report -> cluster.report(report.step());
            case MembershipStep.HandOver handOver -> cluster.handOver(handOver.toMemberId());
            case MembershipStep.Promote promote ->
                cluster.change(MemberChange.REMOVE_LEARNER, promote.address())
                        .thenCompose(done -> cluster.change(MemberChange.ADD_VOTER, promote.address()));
            case MembershipStep.Change change -> change(change);
        };
    }

    private CompletableFuture<?> change(MembershipStep.Change change) {
        if (change.change() != MemberChange.ADD_LEARNER || !cluster.hasNothing(change.memberId())) {
            return cluster.change(change.change(), change.address());
        }
        // A new member can't start from the first log entry, so a snapshot must exist before the leader sends it
        // anything.
        offeredNanos.put(change.memberId(), System.nanoTime());
        return cluster.offerSnapshot().thenCompose(done -> cluster.change(change.change(), change.address()));
    }

    /**
     * Offers a snapshot again to new members that have no data yet. The former leader may have failed before its
     * snapshot arrived.
     */
    private void offerAgain(List<MemberRecord> list, RaftMembers raft) {
        long now = System.nanoTime();
        for (MemberRecord member : list) {
            long id = member.getMemberId();
            if (member.getIncarnation() > 0
                    && raft.has(cluster.addressOf(member))
                    && cluster.reaches(id)
                    && cluster.hasNothing(id)) {
                long last = offeredNanos.computeIfAbsent(id, first -> now);
                if (now - last > OFFER_NANOS) {
                    offeredNanos.put(id, now);
                    underway = cluster.offerSnapshot().exceptionally(failure -> null);
                    return;
                }
            }
        }
    }

    @Override
    public void close() {
        DaemonThreads.stop(thread, LOG);
    }
}
