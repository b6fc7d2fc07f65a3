package io.lockstep.node.serve.members;

import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles Raft's configuration with the replicated member list while this member is the leader. It executes the
 * steps that {@link MembershipPlanner} chooses, one at a time.
 */
public final class MembershipReconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);
    private static final long CHECK_MILLIS = 50;

    /** The interval between plans while no member is joining or leaving, and the last plan found nothing to do. */
    private static final long CALM_CHECK_MILLIS = 250;
    /** The pause after a failed change of Raft's configuration, and before the removal of a running voter. */
    private static final long PAUSE_MILLIS = 500;
    /**
     * How long to wait for a change of Raft's configuration before planning the next one. Planning early is safe,
     * because Raft refuses a second change while the first is in progress.
     */
    private static final long STEP_SECONDS = 20;
    /** If a new member has received no data for this long, the leader offers it a snapshot again. */
    private static final long OFFER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LocalMember self;
    private final RaftGroup group;
    private final Function<MemberRecord, PeerAddress> addresses;
    private final ScheduledExecutorService thread;
    /** When each new member was last offered a snapshot. Only this class's thread uses this field and the next two. */
    private final Map<Long, Long> offeredNanos = new HashMap<>();

    /** The last leaving voter that was given time to finish its calls. */
    private long drainedId;

    private CompletableFuture<?> underway = CompletableFuture.completedFuture(null);

    /** @param addresses returns the address that names a member in Raft */
    public MembershipReconciler(LocalMember self, Function<MemberRecord, PeerAddress> addresses) {
        this.self = self;
        this.group = self.group();
        this.addresses = addresses;
        this.thread =
                Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, "lockstep-members"));
    }

    public void start() {
        thread.execute(this::check);
    }

    private void check() {
        CompletableFuture<?> before = underway;
        boolean calm = false;
        try {
            calm = before.isDone()
                    && self.members().stream().allMatch(member -> member.getStage() == MemberRecord.Stage.SETTLED);
            if (!self.leads()) {
                offeredNanos.clear();
            } else if (underway.isDone()) {
                step();
            }
        } catch (RuntimeException e) {
            LOG.error("a membership change failed", e);
        }
        thread.schedule(
                this::check, calm && underway == before ? CALM_CHECK_MILLIS : CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void step() {
        List<MemberRecord> list = self.members();
        Optional<RaftMembers> raft = group.membership().configuration();
        if (raft.isEmpty()) {
            return;
        }
        MembershipPlanner.PeerStatus peers = new MembershipPlanner.PeerStatus(
                self.id(),
                group.membership()::reaches,
                self::isCaughtUp,
                group.transfers().fitnessToLead());
        MembershipStep step = MembershipPlanner.next(list, raft.get(), addresses, peers);
        if (step instanceof MembershipStep.Nothing) {
            offerAgain(list, raft.get());
            return;
        }
        // A leaving voter is closing its client port, and can answer its last calls only while it still gets the log.
        if (step instanceof MembershipStep.Change(MemberChange change, PeerAddress _, long id)
                && change == MemberChange.REMOVE_VOTER
                && id != drainedId
                && peers.reaches().test(id)) {
            drainedId = id;
            underway = pause();
            return;
        }
        LOG.info("members: {}", step);
        underway = make(step).orTimeout(STEP_SECONDS, TimeUnit.SECONDS).exceptionallyCompose(failure -> {
            LOG.info("members: {} failed, will try again: {}", step, String.valueOf(failure.getMessage()));
            return pause();
        });
    }

    private static <T> CompletableFuture<T> pause() {
        return new CompletableFuture<T>().completeOnTimeout(null, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<?> make(MembershipStep step) {
        return switch (step) {
            case MembershipStep.Nothing _ -> CompletableFuture.completedFuture(null);
            case MembershipStep.Report report ->
                self.propose(Command.newBuilder().setAdvanceMember(report.step()), Deadlines.after(REPORT_NANOS));
            case MembershipStep.HandOver handOver -> group.transfers().transferForRemoval(handOver.toMemberId());
            case MembershipStep.Promote promote ->
                change(MemberChange.REMOVE_LEARNER, promote.address())
                        .thenCompose(done -> change(MemberChange.ADD_VOTER, promote.address()));
            case MembershipStep.Change change -> change(change);
        };
    }

    private CompletableFuture<?> change(MembershipStep.Change change) {
        if (change.change() != MemberChange.ADD_LEARNER || !hasNothing(change.memberId())) {
            return change(change.change(), change.address());
        }
        // A new member can't start from the first log entry, so a snapshot must exist before the leader sends it
        // anything.
        offeredNanos.put(change.memberId(), System.nanoTime());
        return group.snapshots().offer().thenCompose(done -> change(change.change(), change.address()));
    }

    private CompletableFuture<?> change(MemberChange change, PeerAddress member) {
        return group.membership().change(change, member);
    }

    /** Whether the member has acknowledged no log entry and is not being sent a snapshot. */
    private boolean hasNothing(long memberId) {
        return group.membership()
                .progress(memberId)
                .filter(progress -> progress.matchedIndex() == 0 && !progress.isInstalling())
                .isPresent();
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
                    && raft.has(addresses.apply(member))
                    && group.membership().reaches(id)
                    && hasNothing(id)) {
                long last = offeredNanos.computeIfAbsent(id, first -> now);
                if (now - last > OFFER_NANOS) {
                    offeredNanos.put(id, now);
                    underway = group.snapshots().offer().exceptionally(failure -> null);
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
