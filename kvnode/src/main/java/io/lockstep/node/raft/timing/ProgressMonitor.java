package io.lockstep.node.raft.timing;

/**
 * Rates the progress of one kind of work, such as log writes, on a scale from healthy to hung. It samples the work's
 * {@link StepTracker} on each timer tick.
 *
 * <p>Time is counted in ticks, so a pause of the whole process counts as a single tick, however long the pause lasts. A
 * step of the work is said to <i>wait</i> during a tick if its thread uses no CPU time in that tick. A step that has
 * been computing for some time is allowed to wait for the same amount of time before its waiting counts as a delay. The
 * reason is that a step that has written gigabytes also has to sync them. For example, a step that computes for 5 s and
 * then waits for 7 s is delayed by 2 s.
 *
 * <p>This class has no clock or I/O.
 */
public final class ProgressMonitor {
    public static final long TICK_MILLIS = 100;

    /** A step counts as hung once it has waited this much longer than its timeout. */
    static final long HUNG_TICKS = 8_000 / TICK_MILLIS;

    /** A step that computes for longer than this counts as an endless loop. */
    static final long MAX_COMPUTING_TICKS = 600_000 / TICK_MILLIS;

    /** How well the work progresses, from best to worst. */
    public enum Level {
        HEALTHY,
        /** A step has recently waited for a quarter of the timeout. */
        SLOW,
        /** Slow steps in a row have waited for twice the timeout, but each of them ends. */
        LAGGING,
        /** A step has waited for the timeout: the one in progress, or the last one of work that is lagging. */
        OVERDUE,
        HUNG
    }

    private final long timeoutTicks;
    private long stepCounter;

    /** For how many ticks the step in progress has computed, and for how many it has waited since. */
    private long computed;

    private long waited;

    /** The total wait, in ticks, of the slow steps since the last quick one. Excludes the step in progress. */
    private long streak;

    private long lastStepDelay;
    private long sinceSlow;

    public ProgressMonitor(long timeoutMillis) {
        this.timeoutTicks = timeoutMillis / TICK_MILLIS;
        this.sinceSlow = timeoutTicks;
    }

    /** @param computes whether the working thread has used the CPU since the last tick */
    public Level tick(long newCounter, boolean computes) {
        if (newCounter != stepCounter) {
            endStep(newCounter);
        } else if (computes && computed < MAX_COMPUTING_TICKS) {
            computed++;
            waited = 0;
        } else if (StepTracker.isBusy(stepCounter)) {
            waited++;
        }
        sinceSlow = isSlow() ? 0 : sinceSlow + 1;
        return level();
    }

    private void endStep(long newCounter) {
        // Steps that began and ended within this tick were quick.
        long ended = newCounter / 2 - stepCounter / 2;
        if (ended > 0) {
            streak = ended == 1 && isSlow() ? streak + delay() : 0;
            lastStepDelay = delay();
        }
        stepCounter = newCounter;
        computed = 0;
        waited = 0;
    }

    private long delay() {
        return computed < MAX_COMPUTING_TICKS ? Math.max(0, waited - computed) : waited;
    }

    private boolean isSlow() {
        return delay() >= timeoutTicks / 4;
    }

    private Level level() {
        if (delay() >= timeoutTicks + HUNG_TICKS) {
            return Level.HUNG;
        }
        if (sinceSlow >= timeoutTicks) {
            return Level.HEALTHY;
        }
        boolean lags = streak >= 2 * timeoutTicks;
        if (delay() >= timeoutTicks || (lags && lastStepDelay >= timeoutTicks)) {
            return Level.OVERDUE;
        }
        return lags ? Level.LAGGING : Level.SLOW;
    }
}
