package io.lockstep.node.raft.timing;

import io.lockstep.node.raft.RaftConfig;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long this member waits before it gives up on another member. All such timeouts are computed here.
 *
 * <p>The table lists the timeouts for the default election timeout of 1 s, and the causes that extend them. The number
 * in parentheses is the most that a cause can add. If both lost CPU time and congestion apply, only the longer
 * extension is added.
 *
 * <pre>
 * who waits          for what               timeout   extended by
 * a follower         its leader             1 s       lost CPU time at either end (3 s), or link congestion (15 s)
 * a leader           a majority             0.9 s     lost CPU time of any voter (3 s), or congestion of a link that
 *                                                     the majority depends on (15 s)
 * a leader           a majority's calls     1 s       lost CPU time of any voter (3 s), or congestion of any link (3 s)
 * a leader           a leadership transfer  1 s       nothing, because the leader accepts no writes during a transfer
 * a stopping leader  its successor          1 s       lost CPU time of any voter (3 s)
 * a candidate        an election            1 to 8 s  terms without a winner, and the time needed to write its vote
 * any member         a connection           2 s       lost CPU time at either end (3 s), or link congestion (3 s)
 * </pre>
 *
 * <p>Lost CPU time (see {@link LostTime}) extends a timeout by as much time as was recently lost. This amount decays by
 * about two thirds each second. A pause of this member counts as lost time, whereas a single pause of another member
 * has almost no effect.
 *
 * <p>A longer timeout only delays an election. It can't make a read incorrect, because no read relies on a timeout.
 * Each method computes its result when it is called instead of caching it, because after a pause, JRaft's timers may
 * run before any of Lockstep's timers could update a cache.
 *
 * <p>This class has no clock or I/O, and any thread may call it.
 */
public final class Timeouts {
    /** Enough for two syncs of three seconds. A longer wait would delay the recovery after a fault has ended. */
    private static final long MAX_ELECTION_MILLIS = 8_000;

    private static final int MAX_DOUBLINGS = 8;

    /** Members also call once a second to ask for the latencies, so a shorter silence proves little. */
    private static final long MIN_CALLBACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What this member knows about its peers now. */
    public interface Signals {
        List<Long> otherVoters();

        /**
         * The time that this member or that peer has recently lost for lack of CPU. For the id 0, only this member
         * counts.
         */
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

    /**
     * Returns how long a follower waits for its silent leader.
     *
     * @param leaderId 0 if this member follows nobody. The result is then the unextended election timeout, which JRaft
     *     also uses as the time limit of a leadership transfer
     */
    public long leaderSilenceNanos(long leaderId) {
        if (leaderId == 0) {
            return timeoutNanos;
        }
        long forCongestion = signals.isCongestedFrom(leaderId) ? congestedHeartbeatNanos() : 0;
        return timeoutNanos + Math.max(signals.lostNanos(leaderId), forCongestion);
    }

    /**
     * Returns how long a leader waits for a silent majority before it steps down. This is shorter than the followers'
     * timeout, so that the leader has usually stepped down before they replace it.
     */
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

    /** How long a leader waits for a majority to call back, before it concludes that they can't connect to it. */
    public long callbackNanos() {
        long extension = 0;
        for (long voter : signals.otherVoters()) {
            extension = Math.max(extension, connectionExtensionNanos(voter));
        }
        return Math.max(MIN_CALLBACK_NANOS, timeoutNanos) + extension;
    }

    /** How long a leader that stops waits until another one leads. */
    public long successorNanos() {
        return timeoutNanos + lostByAnyVoterNanos();
    }

    /**
     * Returns the timeout of an election. An election takes as long as the candidate and the voters need to sync their
     * votes. If that took longer than a fixed timeout, each new term would discard the work of the previous term, and
     * no candidate would ever win. The timeout therefore doubles with each failed term. This member also adds the
     * duration of its own write, because it assumes that the other disks are equally slow. For example, with an
     * election timeout of 1 s, two failed terms and a write of 500 ms give 4.5 s. The result is at most 8 s, or twice
     * the election timeout if that is longer.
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
