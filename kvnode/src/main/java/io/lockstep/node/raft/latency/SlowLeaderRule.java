package io.lockstep.node.raft.latency;

import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.proto.peer.LatencyReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader that is working, but slow, should transfer leadership to another voter.
 *
 * <p><b>Problem.</b> Every write waits for the leader's disk, and for the leader's round trip to a majority. A leader
 * that is slow or far away therefore slows down all clients. As a follower, the same member would delay only its own
 * clients.
 *
 * <p><b>Rule.</b> After each round of latency measurements, the leader estimates how long a commit would take if each
 * of the voters were the leader. It transfers leadership if it is {@link SlowPart#isMuchSlower much slower} than one of
 * those voters for several rounds in a row. For example, suppose that syncs take 2 ms, and that the leader has a round
 * trip of 150 ms to two members that share a rack. A commit then takes 152 ms, but would take 2 ms if either of those
 * two members were the leader.
 *
 * <p><b>Why leadership does not move back and forth.</b> The estimate favours the current leader: it counts the
 * leader's better measurements, but the other voters' typical ones. After a transfer, the rule makes no further transfer
 * for some minutes. And a leader that an operator has chosen stays for its whole term.
 *
 * <p>This class has no clock or I/O.
 */
final class SlowLeaderRule {
    /**
     * For how many rounds in a row the leader must be slow. This exceeds the age of a report, so that if all links
     * become slow at once, the leader sees it in the other members' reports before it acts.
     */
    private static final int CONFIRMING_ROUNDS = 4;

    /** A member has CPU time to spare if it waits for a CPU less than this percentage of the time. */
    private static final int SPARE_CPU_PERCENT = 3;

    /** If a member waits for a CPU at least this percentage of the time, its own backlog can explain any delay. */
    private static final int STARVED_PERCENT = 50;

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(3);

    /**
     * If this member becomes the leader within this time after an operator's request, it is treated as the operator's
     * choice.
     */
    private static final long PIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** @param commitMicros how long a commit would take if that member led */
    record Handover(long memberId, String name, long commitMicros, long ownCommitMicros) {}

    private record Attempt(long term, long atNanos) {}

    private final LatencySamples samples;
    private int slowRounds;
    private @Nullable Attempt attempt;
    private @Nullable Long pinRequestNanos;
    private long pinnedTerm;

    SlowLeaderRule(LatencySamples samples) {
        this.samples = samples;
    }

    /** Records that an operator wants this member to lead. */
    void pin(long nowNanos) {
        pinRequestNanos = nowNanos;
    }

    boolean isPinned(RaftLeadership leadership) {
        return leadership.self() && leadership.term() == pinnedTerm;
    }

    boolean hasHandedOver(long nowNanos) {
        return attempt != null && nowNanos - attempt.atNanos() < PAUSE_NANOS;
    }

    /** Records that this leader has acted on a result of {@link #judge}. */
    void onHandover(long term, long nowNanos) {
        attempt = new Attempt(term, nowNanos);
    }

    /**
     * Returns the transfer that this leader should make, if any. Call it after each round. {@code LeadershipPolicy}
     * decides how often a failed transfer is retried.
     */
    Optional<Handover> judge(RaftLeadership leadership, int voters, long nowNanos) {
        if (leadership.self() && pinRequestNanos != null && nowNanos - pinRequestNanos < PIN_NANOS) {
            pinnedTerm = leadership.term();
            pinRequestNanos = null;
        }
        Optional<Handover> best = mayMove(leadership) ? fastest(leadership.leaderId(), voters) : Optional.empty();
        slowRounds = best.isPresent() ? slowRounds + 1 : 0;
        return slowRounds < CONFIRMING_ROUNDS ? Optional.empty() : best;
    }

    private boolean mayMove(RaftLeadership leadership) {
        if (!leadership.self() || isPinned(leadership)) {
            return false;
        }
        return (attempt != null && attempt.term() == leadership.term())
                || samples.typical().values().stream().noneMatch(LatencyReport::getHasHandedOver);
    }

    private Optional<Handover> fastest(long self, int voters) {
        Map<Long, LatencyReport> members = samples.typical();
        LatencyReport own = samples.ownBest();
        CommitEstimate commit = new CommitEstimate(members, own, voters);
        long ownMicros = commit.ofLeader(self).orElse(0);
        List<Handover> faster = new ArrayList<>();
        members.forEach((id, member) -> {
            boolean isComparable = member.hasSyncMicros() || own.getSyncMicros() == 0;
            long micros = commit.ofSuccessor(id).orElse(ownMicros);
            // Late round trips on all links must not hide a slow disk.
            boolean isFaster = SlowPart.isMuchSlower(ownMicros, micros)
                    || (micros < ownMicros && commit.isMuchSlowerOnGoodLinks(member));
            boolean gainsDespitePauses =
                    ownMicros - micros > cpuMarginMicros(LatencySamples.reportOf(self, members), member);
            if (id != self && member.getCanLead() && isComparable && isFaster && gainsDespitePauses) {
                faster.add(new Handover(id, member.getName(), micros, ownMicros));
            }
        });
        return faster.stream().min(Comparator.comparingLong(Handover::commitMicros));
    }

    /**
     * Returns how much of the measured difference could be caused by a shortage of CPU alone. A member that already
     * waits for a CPU as a follower would wait even longer as the leader.
     */
    private static long cpuMarginMicros(LatencyReport leader, LatencyReport successor) {
        if (successor.getCpuWaitPercent() < SPARE_CPU_PERCENT) {
            return 0;
        }
        return leader.getCpuWaitPercent() >= STARVED_PERCENT
                        && successor.getCpuWaitPercent() >= CpuPressure.SHORT_PERCENT
                ? Long.MAX_VALUE
                : 2 * Math.max(SlowPart.pauseMicros(leader), SlowPart.pauseMicros(successor));
    }
}
