package io.lockstep.node.base.clock;

/** Computes real-time deadlines for jobs that may otherwise read only the {@link MaintenanceClock}. */
public final class Deadlines {
    private Deadlines() {}

    /** Returns the end of a timeout that starts now, on the clock of {@link System#nanoTime}. */
    public static long after(long timeoutNanos) {
        return System.nanoTime() + timeoutNanos;
    }
}
