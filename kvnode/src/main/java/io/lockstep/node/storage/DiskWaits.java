package io.lockstep.node.storage;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells from the times of recent reads whether they wait for the disk. A read from memory takes a tenth of
 * {@link #SLOW_NANOS}. It may be preempted, so single slow reads don't count: more than one in nine must be slow.
 */
final class DiskWaits {
    static final long SLOW_NANOS = 100_000;

    private static final int SLOW_WEIGHT = 8;
    private static final int USUAL_FROM = 128;
    private static final int MOST = 512;

    /** The apply thread and the threads of {@link ReadAhead} change it, and the apply thread reads it. */
    private final AtomicInteger score = new AtomicInteger();

    void note(long readNanos) {
        int change = readNanos < SLOW_NANOS ? -1 : SLOW_WEIGHT;
        score.accumulateAndGet(change, (now, more) -> Math.max(0, Math.min(MOST, now + more)));
    }

    boolean areUsual() {
        return score.get() >= USUAL_FROM;
    }
}
