package io.lockstep.node.archive;

import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.archive.RetentionTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The clock by which archived objects expire. Each segment stores its value, so it survives restarts and changes of
 * leader.
 *
 * <p><b>Problem.</b> If a leader's wall clock is a year ahead, everything seems to have expired. The leader can't
 * distinguish that from a cluster that was stopped for a year.
 *
 * <p><b>Rule.</b> This clock follows the wall clock, but at most twice as fast as the leaders' monotonic clocks run.
 * Objects are deleted a day late, so a wall clock that is ahead for a day deletes nothing within the retention window.
 * A wall clock that is behind deletes nothing at all.
 *
 * <p>A jump of the wall clock is accepted once leaders have run for the whole retention period since the jump. By then,
 * everything before the jump has expired by any clock.
 */
public record RetentionClock(RetentionTime time, Duration retention) {
    /** The most that one step may add to the elapsed time, however long the store was unreachable before it. */
    private static final long MAX_GAIN_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final long AGREEING_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Lets a restore of the window's oldest time finish. */
    private static final long DELAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    public static RetentionClock at(long millis, Duration retention) {
        return new RetentionClock(RetentionTime.newBuilder().setMillis(millis).build(), retention);
    }

    /** Resumes the clock that a segment stores. Release 0.4.0 stored none, and used the segment's own time. */
    public static RetentionClock after(ObjectName name, LogSegment segment, Duration retention) {
        return segment.hasRetentionTime()
                ? new RetentionClock(segment.getRetentionTime(), retention)
                : at(name.millis(), retention);
    }

    /** @param passedMillis by the monotonic clock */
    public RetentionClock advanced(long passedMillis, long wallMillis) {
        long millis = median(
                time.getMillis(),
                wallMillis,
                time.getMillis() + passedMillis + Math.min(passedMillis, MAX_GAIN_MILLIS));
        if (Math.abs(wallMillis - millis) <= AGREEING_MILLIS) {
            return at(millis, retention);
        }
        RetentionTime.Builder next = time.toBuilder().setMillis(millis);
        if (time.hasDoubtedMillis()) {
            next.setWaitedMillis(time.getWaitedMillis() + passedMillis);
        } else {
            next.setDoubtedMillis(wallMillis);
        }
        return next.getWaitedMillis() > retention.toMillis()
                ? at(median(millis, next.getDoubtedMillis() + next.getWaitedMillis(), wallMillis), retention)
                : new RetentionClock(next.build(), retention);
    }

    private static long median(long a, long b, long c) {
        return Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
    }

    /** Returns the time before which nothing needs to be restorable. */
    long expiredMillis(long wallMillis) {
        return wallMillis < time.getMillis() - AGREEING_MILLIS
                ? Long.MIN_VALUE
                : time.getMillis() - retention.toMillis() - DELAY_MILLIS;
    }
}
