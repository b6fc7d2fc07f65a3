package io.lockstep.node.raft.timing;

import io.lockstep.node.raft.RaftConfig;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long this member waits before it gives up on another one. All such timeouts come from here. The table has them for the
 * default election timeout of 1 s. Where two extensions apply, the longer one counts.
 *
 * <pre>
 * who gives up    on              after      extended by
 * a follower      its leader      1 s        lost CPU time at either end (3 s), or congestion of their link (15 s)
 * a leader        its majority    0.9 s      lost CPU time of any voter (3 s), or congestion that a majority depends on (15 s)
 * a leader        a transfer      1 s        nothing, because it accepts no write meanwhile
 * a stopping one  its successor   1 s        lost CPU time of any voter (3 s)
 * a candidate     an election     1 to 8 s   failed terms, and the write of its vote
 * any member      a connection    2 s        lost CPU time at either end (3 s), or congestion of that link (3 s)
 * </pre>
 *
 * <p>The figures in brackets are the most that each cause adds. Lost CPU time adds as much as was lost, and two thirds of it are forgotten
 * in each second. A member's own pause counts as lost time, but a single pause of another member hardly does.
 *
 * <p>A longer timeout only delays an election; no read relies on one. Each call computes its result anew, because after a pause JRaft's
 * timers may run before any of ours. This class has no clock or I/O, and any thread may call it.
 */
public final class Timeouts {
    /** Enough for two syncs of three seconds. A longer wait would delay the recovery after a fault has ended. */
    private static final long MAX_ELECTION_MILLIS = 8_000;

    private static final int MAX_DOUBLINGS = 8;

    /** What this member knows about its peers now. */
    public interface Signals {
        List<Long> otherVoters();

        /** The time that this member or that peer has recently lost for lack of CPU. For the id 0, only this member counts. */
        long lostNanos(long peerId);

        /** The verdict of the {@link CongestionRule} on the link to a leader. */
        boolean isCongestedFrom(long leaderId);

        /** The verdict of the {@link CongestionRule} on the link to a follower. */
        boolean isCongestedTo(long followerId);

        /** Whether a follower has answered a heartbeat within the election timeout. */
        boolean answers(long followerId);
    }

    private final long timeoutNanos;
    private final Signals signals;

    public Timeouts(RaftConfig.Timing timing, Signals signals) {
        this.timeoutNanos = timing.electionTimeout().toNanos();
        this.signals = signals;
    }

    /** @param leaderId 0 if this member follows nobody. That gives the plain timeout, which JRaft also uses for a transfer */
    public long leaderSilenceNanos(long leaderId) {
        if (leaderId == 0) {
            return timeoutNanos;
        }
        long forCongestion = signals.isCongestedFrom(leaderId) ? congestedHeartbeatNanos() : 0;
        return timeoutNanos + Math.max(signals.lostNanos(leaderId), forCongestion);
    }

    /** It is shorter than the followers' timeout, so that the leader has usually stepped down before they replace it. */
    public long majoritySilenceNanos() {
        List<Long> voters = signals.otherVoters();
        int congested = 0;
        int alive = 1;
        for (long voter : voters) {
            boolean isCongested = signals.isCongestedTo(voter);
            congested += isCongested ? 1 : 0;
            alive += isCongested || signals.answers(voter) ? 1 : 0;
        }
        long forCongestion = congested > 0 && 2 * alive > voters.size() + 1 ? congestedHeartbeatNanos() : 0;
        return timeoutNanos * 9 / 10 + Math.max(lostByAnyVoterNanos(), forCongestion);
    }

    /** How long a leader that stops waits until another one leads. */
    public long successorNanos() {
        return timeoutNanos + lostByAnyVoterNanos();
    }

    /**
     * An election takes as long as the candidate and the voters need to sync their votes. If that exceeded a fixed timeout, each new term
     * would discard the work of the one before, and nobody would ever win. A member expects the others' disks to be as slow as its own.
     *
     * @param failedTerms how many terms in a row have ended without a leader
     * @param voteWriteMillis how long this member has just needed to store its term and vote
     */
    public int electionMillis(int failedTerms, long voteWriteMillis) {
        long timeoutMillis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
        long grown = (timeoutMillis << Math.min(failedTerms, MAX_DOUBLINGS)) + voteWriteMillis;
        return (int) Math.min(grown, Math.max(MAX_ELECTION_MILLIS, 2 * timeoutMillis));
    }

    /** How much longer than usual a connection to this peer may be silent, and a request on it may take. */
    public long connectionExtensionNanos(long peerId) {
        boolean isCongested = signals.isCongestedFrom(peerId) || signals.isCongestedTo(peerId);
        return Math.max(signals.lostNanos(peerId), isCongested ? CongestionRule.PAUSE_TIMEOUTS * timeoutNanos : 0);
    }

    private long congestedHeartbeatNanos() {
        return CongestionRule.HEARTBEAT_TIMEOUTS * timeoutNanos;
    }

    private long lostByAnyVoterNanos() {
        long longest = signals.lostNanos(0);
        for (long voter : signals.otherVoters()) {
            longest = Math.max(longest, signals.lostNanos(voter));
        }
        return longest;
    }
}
