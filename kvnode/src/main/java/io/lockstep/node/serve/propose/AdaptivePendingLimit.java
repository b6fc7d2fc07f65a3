package io.lockstep.node.serve.propose;

/**
 * Limits the number of write calls in progress to about as many as this node can answer within one second.
 *
 * <p>Admitting more calls would not increase throughput. The calls would only wait longer and eventually miss their
 * deadlines, and the node would work on commands whose callers have given up. The limit therefore adapts to the mean
 * time that an admitted call waits for its result:
 *
 * <ul>
 *   <li>The limit shrinks while the mean wait is above one second.
 *   <li>The limit grows while the mean wait is below half a second and other calls are queued for admission.
 * </ul>
 *
 * <p>The latency of long-distance links and slow disks is subtracted from the wait, because admitting fewer calls would
 * not reduce that latency. The limit does not stay low after an overload has ended. It returns to its initial value
 * even under a light load, and does so immediately when a new leader is elected.
 */
final class AdaptivePendingLimit {
    static final int MIN = 64;

    private static final int START = 1_024;
    static final long TARGET_NANOS = 1_000_000_000;
    static final long WINDOW_NANOS = 100_000_000;

    /**
     * The lowest allowed limit rises by {@link #MIN} for each multiple of this time in the log's delay, in step with
     * the size of an idle {@link SendWindow}. For example, with a delay of 400 ms the limit never falls below 3 * 64 =
     * 192.
     */
    private static final long DELAY_PER_MIN_NANOS = 200_000_000;

    private final int max;

    /** Written by the node's clock, read by callers. */
    private volatile int limit;

    /** The totals at the start of the current measurement. Only the clock thread uses this and the fields below. */
    private Results before = Results.NONE;

    private long delayedBefore;
    private long sinceNanos;
    private long term;
    /** A moving average over about {@link #TARGET_NANOS}. */
    private double resultsPerNano;

    /**
     * The number of results since the node started, and the total time that their callers waited. A large write counts
     * as several results.
     */
    record Results(long count, long waitedNanos) {
        static final Results NONE = new Results(0, 0);

        Results plus(int more, long moreNanos) {
            return new Results(count + more, waitedNanos + moreNanos);
        }
    }

    AdaptivePendingLimit(int max, long nowNanos) {
        this.max = max;
        this.limit = Math.min(START, max);
        this.sinceNanos = nowNanos;
    }

    int limit() {
        return limit;
    }

    void onTerm(long currentTerm) {
        if (currentTerm > term) {
            term = currentTerm;
            limit = Math.max(limit, Math.min(START, max));
        }
    }

    /**
     * @param delayed how many calls have had to wait for admission since the node started
     * @param delayNanos how long a call may take without any overload
     */
    void onTick(Results results, long delayed, long delayNanos, long nowNanos) {
        long count = results.count - before.count;
        if (nowNanos - sinceNanos < WINDOW_NANOS || count == 0) {
            return;
        }
        long meanNanos = (results.waitedNanos - before.waitedNanos) / count - delayNanos;
        long elapsedNanos = nowNanos - sinceNanos;
        resultsPerNano += (count - resultsPerNano * elapsedNanos) / Math.max(elapsedNanos, TARGET_NANOS);
        // A slow log needs more in flight. And until its delay is measured, it looks like an overload and lowers the
        // limit.
        int floor = (int) Math.min(max, MIN * (1 + delayNanos / DELAY_PER_MIN_NANOS));
        limit = Math.max(floor, limit);
        if (meanNanos > TARGET_NANOS) {
            limit = Math.max(floor, limit * 4 / 5);
        } else if (delayed > delayedBefore && meanNanos < TARGET_NANOS / 2) {
            // The wait shows a higher limit only later. Without the bound by throughput, the limit would overshoot.
            int sustained = (int) (resultsPerNano * (TARGET_NANOS / 2 + delayNanos));
            limit = Math.min(max, Math.max(limit, Math.min(sustained, limit * 5 / 4)));
        } else if (limit < START && meanNanos < TARGET_NANOS / 2) {
            limit = Math.min(Math.min(START, max), limit * 5 / 4);
        }
        before = results;
        delayedBefore = delayed;
        sinceNanos = nowNanos;
    }
}
