package io.lockstep.node.raft.timing;

import java.util.concurrent.TimeUnit;

/**
 * Measures the <i>lost time</i> of an event loop: the time during which the loop was unable to listen to its sockets.
 * The loop runs a periodic probe, and any delay of that probe counts as lost time. This captures the effects of a
 * container's CPU limit, a busy host, CPU time stolen by a hypervisor, garbage collection, and the loop's own backlog.
 *
 * <p>For example, if a busy process is limited to a quarter of a core, Linux suspends it for 75 ms out of every 100 ms.
 * Its {@code share} of lost time is then about 0.75, which means that it loses 3 s for each second in which it listens.
 *
 * @param dueNanos when the next probe should run
 * @param recentNanos the time that was lost during roughly the last second of listening
 * @param share the fraction of roughly the last second that was lost. A single long pause adds little to it, because
 *     such a pause does not indicate a shortage of CPU time
 */
public record LostTime(long probedNanos, long dueNanos, long recentNanos, double share) {
    /** Timers are this late on an idle machine. */
    private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The period in which Linux grants a container its CPU time, by default. */
    public static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Neither this interval nor the next is a divisor of the period. Otherwise the probes could always fall between the
     * pauses.
     */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(17);

    private static final long CALM_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(137);
    private static final double CALM_SHARE = 0.01;
    private static final double MEMORY_NANOS = 1e9;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(3);

    static LostTime none(long nowNanos) {
        return new LostTime(nowNanos, nowNanos, 0, 0);
    }

    LostTime afterProbe(long nowNanos) {
        long listenedNanos = dueNanos - probedNanos;
        long lateNanos = lateNanos(nowNanos);
        long recent = (long) (recentNanos * (1 - listenedNanos / MEMORY_NANOS)) + lateNanos;
        // A longer pause counts only if it repeats, as under a limit with a longer period.
        long pauseNanos = Math.min(lateNanos, Math.max(PERIOD_NANOS, Math.min(recentNanos, MAX_PAUSE_NANOS)));
        double nextShare = share + (pauseNanos - share * (listenedNanos + pauseNanos)) / MEMORY_NANOS;
        long intervalNanos = nextShare < CALM_SHARE ? CALM_INTERVAL_NANOS : INTERVAL_NANOS;
        return new LostTime(nowNanos, nowNanos + intervalNanos, Math.min(recent, MAX_NANOS), nextShare);
    }

    /** Returns the time lost recently, including a pause that has not ended. */
    long nanos(long nowNanos) {
        return Math.min(recentNanos + lateNanos(nowNanos), MAX_NANOS);
    }

    /** Returns the time that a member with this share loses for each second of listening. */
    static long nanosAt(int percent) {
        return Math.min(TimeUnit.SECONDS.toNanos(percent) / Math.max(1, 100 - percent), MAX_NANOS);
    }

    private long lateNanos(long nowNanos) {
        return Math.max(0, nowNanos - dueNanos - NOISE_NANOS);
    }
}
