package io.lockstep.node.raft.timing;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Tracks the steps of one kind of work, such as the individual writes to the log, so that the watchdog thread can
 * detect a stall. The watchdog can see whether a step is in progress, and whether it is still the same step as at the
 * previous check. Only one thread at a time may do the work. Recording a step needs neither a clock nor a lock.
 */
public final class StepTracker {
    /** Written by the working thread, read by the watchdog. */
    private final AtomicLong stepCounter = new AtomicLong();

    /** Written by the working thread before the step counter, read by the watchdog after it. */
    private long threadId;

    /** Whether a value of {@link #stepCounter} stands for a step in progress. */
    public static boolean isBusy(long counter) {
        return (counter & 1) == 1;
    }

    /** Begins a step, and ends the one in progress, if any. */
    public void begin() {
        threadId = Thread.currentThread().threadId();
        stepCounter.setRelease((stepCounter.getPlain() + 1) | 1);
    }

    private void end() {
        stepCounter.setRelease((stepCounter.getPlain() + 1) & ~1);
    }

    /** Runs the work as one step. */
    public void run(Runnable work) {
        begin();
        try {
            work.run();
        } finally {
            end();
        }
    }

    /** Runs one step and returns its result. */
    public boolean step(BooleanSupplier work) {
        begin();
        try {
            return work.getAsBoolean();
        } finally {
            end();
        }
    }

    /** The number of times that a step has begun or ended. */
    public long stepCounter() {
        return stepCounter.get();
    }

    /** Returns the id of the thread that runs the step. Call {@link #stepCounter} first. */
    long threadId() {
        return threadId;
    }
}
