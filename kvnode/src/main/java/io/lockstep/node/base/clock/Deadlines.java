package io.lockstep.node.base.clock;

/** Gives deadlines to the calls of jobs that may read only the {@link MaintenanceClock}. */
public final class Deadlines {
    private Deadlines() {}

    /** Returns the end of a timeout that starts now, on the clock of {@link System#nanoTime}. */
    public static long after(long timeoutNanos) {
        return System.nanoTime() + timeoutNanos;
    }
}
