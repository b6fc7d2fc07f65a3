package io.lockstep.node.raft.timing;

import java.lang.management.ManagementFactory;

/**
 * Distinguishes a step of work that takes long because it has much to compute from a step that is stuck. It does so by
 * checking whether the working thread uses CPU time. An instance is used by a single thread, which calls it once per
 * timer tick.
 */
public final class LongStepDetector {
    /** A thread counts as computing if it uses at least this much CPU time in a tick. With less, it is only polling. */
    private static final long COMPUTING_NANOS = 1_000_000;

    private final StepTracker steps;
    private long lastCounter;
    private long cpuNanos;

    public LongStepDetector(StepTracker steps) {
        this.steps = steps;
    }

    /**
     * Returns whether the step that was running at the last tick is still running and has used CPU time. If the JVM
     * can't measure a thread's CPU time, it is enough that the step is still running.
     */
    public boolean tick() {
        long counter = steps.stepCounter();
        boolean lasts = counter == lastCounter && StepTracker.isBusy(counter);
        lastCounter = counter;
        if (!lasts) {
            return false;
        }
        long before = cpuNanos;
        cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(steps.threadId());
        return cpuNanos < 0 || cpuNanos - before >= COMPUTING_NANOS;
    }
}
