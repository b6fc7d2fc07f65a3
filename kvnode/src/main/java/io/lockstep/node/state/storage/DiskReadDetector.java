package io.lockstep.node.state.storage;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects whether row look-ups often wait for the disk. A read from the file cache takes a tenth of
 * {@link #SLOW_NANOS}, but its thread may be preempted. So more than one look-up in eight must be slow, counting hits
 * in the row cache too.
 */
final class DiskReadDetector {
    static final long SLOW_NANOS = 100_000;

    private static final int SLOW_WEIGHT = 8;
    private static final int USUAL_FROM = 128;
    private static final int MOST = 512;

    /** The apply thread and the threads of {@link RowPrefetcher} change it, and the apply thread reads it. */
    private final AtomicInteger score = new AtomicInteger();

    void looked() {
        if (score.get() > 0) {
            score.decrementAndGet();
        }
    }

    /** Notes how long the database took for a look-up that the row cache could not answer. */
    void read(long nanos) {
        if (nanos >= SLOW_NANOS && score.get() < MOST) {
            score.addAndGet(SLOW_WEIGHT);
        }
    }

    boolean areFrequent() {
        return score.get() >= USUAL_FROM;
    }
}
