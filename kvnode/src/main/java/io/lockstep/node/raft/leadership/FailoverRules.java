package io.lockstep.node.raft.leadership;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which follower asks for pre-votes after the leader is lost, and which requests for a pre-vote are granted.
 *
 * <p><b>Problem.</b> All followers notice the loss of the leader at the same time. If two of them won the pre-vote,
 * they would split the real vote, and the cluster would have to wait for another election timeout.
 *
 * <p><b>Rule.</b> The members ask for pre-votes in the order of their addresses, each a fixed delay after the previous
 * member. A member that has granted a pre-vote <i>backs</i> that candidate for a quarter of the election timeout.
 * During this time, it grants no pre-vote to another candidate, does not ask for pre-votes itself, and ignores any
 * pre-vote that the backed candidate has granted to it. If two members have equal logs, the member that comes first in
 * the order refuses the other's request.
 *
 * <p><b>Why only one candidate wins the pre-vote.</b> With five voters, each of two candidates needs grants from two
 * other voters. Only four voters remain without the leader, so the two candidates would have to count each other's
 * grants, which the rule forbids. The drawback is that if several members ask at the same time, possibly none of them
 * wins until the backing expires. This can't happen with three voters, so such clusters use a shorter delay between the
 * members.
 *
 * <p><b>Why it is safe.</b> A pre-vote stores nothing, and these rules only refuse some pre-votes that JRaft would
 * grant. An election still requires that a majority considers the leader lost, each member based on its own
 * observations. The rules stop applying after two election timeouts, and JRaft's own timers take over.
 *
 * <p>This class has no clock, threads or I/O. {@link Failover} calls it.
 */
final class FailoverRules {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The delay between two members' turns if there are more than three voters. A busy member may notice the loss of
     * the leader up to this much later than the others.
     */
    private static final long LONG_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

    /**
     * A member's term, and the time when it last heard from a leader. As soon as either changes, the leader is no
     * longer considered lost.
     */
    record Contact(long term, long heardNanos) {}

    /** A member's contact with the leader, and the current time. */
    record Moment(Contact contact, long nanos) {
        boolean isWithin(long spanNanos, @Nullable Moment earlier) {
            return earlier != null && earlier.contact.equals(contact) && nanos - earlier.nanos < spanNanos;
        }
    }

    private final String self;
    private final long timeoutNanos;

    private @Nullable Moment loss;
    private long turnNanos;
    private long pauseNanos;

    private @Nullable Moment backing;
    private String backed = "";

    FailoverRules(String self, long electionTimeoutNanos) {
        this.self = self;
        this.timeoutNanos = electionTimeoutNanos;
    }

    /**
     * Returns false if this loss is already known, or this member does not vote.
     *
     * @param survivors the voters without the leader
     */
    boolean onLeaderLost(List<String> survivors, Moment now) {
        if (now.isWithin(Long.MAX_VALUE, loss) || !survivors.contains(self)) {
            return false;
        }
        loss = now;
        long stepNanos = survivors.size() > 2 ? LONG_STEP_NANOS : STEP_NANOS;
        turnNanos = now.nanos
                + stepNanos * survivors.stream().filter(this::goesFirst).count();
        pauseNanos = 2 * STEP_NANOS;
        return true;
    }

    boolean isLeaderLost(Moment now) {
        return now.isWithin(2 * timeoutNanos, loss);
    }

    /** Returns when to call {@link #takeTurn}; empty once the loss is over. */
    OptionalLong nextTurnNanos(Moment now) {
        return isLeaderLost(now) ? OptionalLong.of(turnNanos) : OptionalLong.empty();
    }

    /**
     * Returns whether to ask for pre-votes now. A member asks repeatedly, because the others may notice the loss later.
     */
    boolean takeTurn(Moment now) {
        if (!isLeaderLost(now) || now.nanos - turnNanos < 0) {
            return false;
        }
        turnNanos = now.nanos + pauseNanos;
        pauseNanos = Math.min(2 * pauseNanos, timeoutNanos / 10);
        return !isBacking(now);
    }

    /** Returns whether to grant a pre-vote that Raft allows. It may bring this member's own turn forward. */
    boolean grants(String candidate, boolean hasEqualLog, Moment now) {
        if (isBacking(now)) {
            return backed.equals(candidate) || !isLeaderLost(now);
        }
        // Only at first, since this member may be one that can't win, such as a stalled one.
        if (hasEqualLog && !goesFirst(candidate) && now.isWithin(timeoutNanos / 4, loss)) {
            turnNanos = now.nanos;
            return false;
        }
        backing = now;
        backed = candidate;
        return true;
    }

    boolean countsGrantOf(String voter, Moment now) {
        return !(isLeaderLost(now) && isBacking(now) && backed.equals(voter));
    }

    private boolean isBacking(Moment now) {
        return now.isWithin(timeoutNanos / 4, backing);
    }

    private boolean goesFirst(String other) {
        return other.compareTo(self) < 0;
    }
}
