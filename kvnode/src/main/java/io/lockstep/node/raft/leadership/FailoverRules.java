package io.lockstep.node.raft.leadership;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides who asks for pre-votes once the leader is lost, and who gets them.
 *
 * <p><b>Problem.</b> All followers notice the loss at once. If two of them passed the pre-vote, they would split the real vote, and wait
 * for an election timeout.
 *
 * <p><b>Rule.</b> Members ask in the order of their addresses, one step apart. One that has granted a pre-vote <i>backs</i> that candidate for
 * a quarter of the timeout: it grants no other, does not ask, and ignores that candidate's grant. Of two members with equal logs, the first
 * in the order refuses the other.
 *
 * <p><b>Why only one passes.</b> Among five voters, two candidates need two grants each. Without the leader there are only four, so
 * the two would have to count each other's. The price is that nobody may pass until the backing ends, if several ask at once.
 * That can't happen among three voters, so their step is short.
 *
 * <p><b>Why it is safe.</b> A pre-vote stores nothing, and these rules only refuse some that JRaft would grant. A majority must lose
 * the leader, each by its own evidence. After two timeouts the rules end, and JRaft's timers are left to decide.
 *
 * <p>This class has no clock, threads or I/O. {@link Failover} calls it.
 */
final class FailoverRules {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** For more than three voters. Busy members notice a loss up to this much later than others. */
    private static final long LONG_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

    /** A member's term, and when it last heard a leader. A loss is over as soon as either changes. */
    record Contact(long term, long heardNanos) {}

    /** What a member knows when it calls. */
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

    /** Returns whether to ask for pre-votes now. A member asks repeatedly, because the others may notice the loss later. */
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
