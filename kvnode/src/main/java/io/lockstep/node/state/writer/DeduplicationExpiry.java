package io.lockstep.node.state.writer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Decides when idle writers expire from the deduplication table. Time is not replicated: each member notes on its own
 * clock which position the table had, so a new leader may expire them late, but never early. One thread uses it, and
 * passes in the time.
 */
public final class DeduplicationExpiry {
    private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Sample(long nanos, long position) {}

    /** One sample for each step of the last ten minutes. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    /** Returns the position up to which writers should expire now, or 0 if there is nothing to do. */
    public long due(DeduplicationSummary table, long nowNanos) {
        if (!samples.isEmpty() && nowNanos - samples.getLast().nanos() < STEP_NANOS) {
            return 0;
        }
        samples.addLast(new Sample(nowNanos, table.position()));
        long upTo = 0;
        while (nowNanos - samples.getFirst().nanos() >= MEMORY_NANOS) {
            upTo = samples.removeFirst().position();
        }
        return table.oldest() <= upTo ? upTo : 0;
    }
}
