package io.lockstep.node.serve.upkeep;

import java.util.concurrent.TimeUnit;

/**
 * The schedule of a periodic job that must also run in a process that lives shorter than the period. The first run is
 * due 10 s after the first call, and the intervals double until they reach the period.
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
