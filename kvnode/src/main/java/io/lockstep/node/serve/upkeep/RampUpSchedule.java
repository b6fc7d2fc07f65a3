package io.lockstep.node.serve.upkeep;

import java.util.concurrent.TimeUnit;

/**
 * Schedules a periodic job so that the job also runs in a process whose lifetime is shorter than the period. The first
 * run is due 10 s after the first call. The time since the first call then doubles from one run to the next, until the
 * interval between runs reaches the period. For example, with a period of 60 s, the job runs after 10, 20, 40, 80, 140
 * and 200 s.
 */
final class RampUpSchedule {
    static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private boolean started;
    private long startNanos;
    private long lastNanos;

    /** Returns whether a run is due, and if so counts it as done. */
    boolean isDue(long nowNanos, long periodNanos) {
        if (!started) {
            started = true;
            startNanos = nowNanos;
            lastNanos = nowNanos;
        }
        if (nowNanos - lastNanos < Math.min(periodNanos, Math.max(FIRST_NANOS, lastNanos - startNanos))) {
            return false;
        }
        lastNanos = nowNanos;
        return true;
    }
}
