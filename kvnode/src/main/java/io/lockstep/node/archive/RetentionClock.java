package io.lockstep.node.archive;

import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.archive.RetentionTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The time by which an archive expires. Each segment carries it, so it survives restarts and changes of leader.
 *
 * <p><b>Problem.</b> To a leader whose clock is a year ahead, everything has expired. It can't tell that from a stop of a year.
 *
 * <p><b>Rule.</b> This time follows the wall clock at most twice as fast as the leaders see time pass. Objects go a day
 * late, so a clock that is ahead for a day deletes nothing of the window. A clock that is behind deletes nothing at all.
 *
 * <p>A jump is believed once the leaders have run for the whole retention since. All that preceded it has then expired by
 * any clock.
 */
public record RetentionClock(RetentionTime time, Duration retention) {
    /** What one reading may gain, however long the store was away before it. */
    private static final long MAX_GAIN_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final long AGREEING_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Lets a restore of the window's oldest time finish. */
    private static final long DELAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    public static RetentionClock at(long millis, Duration retention) {
        return new RetentionClock(RetentionTime.newBuilder().setMillis(millis).build(), retention);
    }

    /** Continues the clock of a segment. Release 0.4.0 wrote none, and went by the segment's own time. */
    public static RetentionClock after(Name name, LogSegment segment, Duration retention) {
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
