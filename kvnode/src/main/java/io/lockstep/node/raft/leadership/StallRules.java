package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import java.time.Duration;
import java.util.Map;

/**
 * Decides whether this member is stalled, and whether it should give up leadership as a result.
 *
 * <p><b>Problem.</b> Heartbeats need neither the disk nor the apply thread. If the leader's disk or apply thread hangs,
 * the leader therefore stays in office, and the whole cluster waits for it: no write gets a response, and no lease
 * expires.
 *
 * <p><b>Rule.</b> {@code ProgressMonitor} rates each kind of work, such as writing the log or applying entries. A
 * member is <i>stalled</i> if some work is rated as hung, or if some work is rated as overdue while the other voters
 * are healthy enough to take over. A stalled leader transfers leadership to a healthy voter.
 *
 * <p>If the healthy voters form a majority, a stalled member also <i>abstains</i>: it sends no heartbeats, asks for no
 * votes, and tells its clients that it has no leader. Abstaining needs neither the disk nor the apply thread. The
 * member takes part again once its work makes progress.
 *
 * <p>A member that is merely slow is not stalled, and keeps serving its clients. It still transfers leadership in two
 * cases: if its work is rated as lagging while a majority is healthy, or if {@code LatencyMonitor} finds a much faster
 * voter.
 *
 * <p><b>Why it does no harm.</b> From Raft's point of view, these actions are only a leadership transfer and some lost
 * messages. A member gives up leadership only in favour of members that have just reported being healthy. Nothing
 * changes, therefore, if the member is the only one, if the others need it for a majority, or if all disks are slow.
 *
 * <p>This class has no clock or I/O.
 */
final class StallRules {
    private static final long MIN_TIMEOUT_MILLIS = 2_000;

    /** The kinds of work that can stall. A cause is listed before its effects: the apply thread waits for the log. */
    enum Work {
        LOG(1, "writes to the Raft log hang or are very slow"),
        /** The file of term and vote needs two syncs. */
        VOTE(2, "the write of term and vote hangs"),
        /** A flush writes many megabytes, and nobody waits for it until the memtables are full. */
        FLUSH(10, "writes of the state to its disk hang or are very slow"),
        APPLY(2, "the apply thread is stuck, or waits for the disk of the state"),
        /** See {@link PacketLossRule}, which has the timeout. */
        REPLICATION(0, "its links to a majority lose large packets");

        private final int timeouts;
        final String trouble;

        Work(int timeouts, String trouble) {
            this.timeouts = timeouts;
            this.trouble = trouble;
        }

        long timeoutMillis(Duration electionTimeout) {
            return timeouts * Math.max(MIN_TIMEOUT_MILLIS, electionTimeout.toMillis());
        }
    }

    /**
     * @param count the number of voters, including this member if it votes
     * @param healthy how many other voters have just reported being healthy
     */
    record Voters(int count, int healthy) {}

    /** @param trouble why this member is stalled; empty if it is not */
    record Verdict(String trouble, boolean handsOver, boolean abstains) {
        static final Verdict HEALTHY = new Verdict("", false, false);

        boolean isStalled() {
            return !trouble.isEmpty();
        }
    }

    private StallRules() {}

    /** @param before the previous verdict: a member stays stalled, for the same reason, until nothing is overdue */
    static Verdict judge(Verdict before, Map<Work, Level> levels, Voters voters) {
        Work overdue = null;
        for (Work work : Work.values()) {
            if (overdue == null && isOverdue(levels, work)) {
                overdue = work;
            }
        }
        int majority = voters.count() / 2 + 1;
        if (overdue == null) {
            return new Verdict("", levels.containsValue(Level.LAGGING) && voters.healthy() >= majority, false);
        }
        boolean isCutOff = isOverdue(levels, Work.REPLICATION);
        int ownVote = isCutOff || isOverdue(levels, Work.LOG) || isOverdue(levels, Work.VOTE) ? 0 : 1;
        boolean hasTransferee = voters.healthy() > 0 && voters.healthy() + ownVote >= majority;
        if (!hasTransferee && !before.isStalled() && !levels.containsValue(Level.HUNG)) {
            return Verdict.HEALTHY;
        }
        return new Verdict(
                before.isStalled() ? before.trouble() : overdue.trouble, hasTransferee, voters.healthy() >= majority);
    }

    private static boolean isOverdue(Map<Work, Level> levels, Work work) {
        return levels.getOrDefault(work, Level.HEALTHY).compareTo(Level.OVERDUE) >= 0;
    }
}
