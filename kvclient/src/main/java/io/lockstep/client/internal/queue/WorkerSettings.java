package io.lockstep.client.internal.queue;

import java.time.Duration;

/** The values of a {@link io.lockstep.client.WorkerOptions}. */
public record WorkerSettings(int threads, int attempts, Duration firstDelay, Duration maxDelay, Duration stopTimeout) {
    private static final int MAX_THREADS = 1000;
    private static final Duration LONGEST_DELAY = Duration.ofDays(365);

    public WorkerSettings {
        if (threads < 1 || threads > MAX_THREADS) {
            throw new IllegalArgumentException("threads is " + threads + "; it must be from 1 to " + MAX_THREADS);
        }
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts is " + attempts + "; it must be at least 1");
        }
        if (checkDelay(firstDelay).compareTo(checkDelay(maxDelay)) > 0) {
            throw new IllegalArgumentException("the first delay is " + firstDelay + " and the longest " + maxDelay
                    + "; the first must not exceed the longest");
        }
        if (stopTimeout.isNegative()) {
            throw new IllegalArgumentException("stopTimeout is " + stopTimeout + "; it must not be negative");
        }
    }

    public static Duration checkDelay(Duration delay) {
        if (delay.isNegative() || delay.compareTo(LONGEST_DELAY) > 0) {
            throw new IllegalArgumentException(
                    "the delay is " + delay + "; it must be from 0 to " + LONGEST_DELAY.toDays() + " days");
        }
        return delay;
    }

    /** Returns how long an item waits after this attempt has failed. The first attempt is 1. */
    public Duration delayAfter(int attempt) {
        Duration delay = firstDelay;
        for (int i = 1; i < attempt && !delay.isZero() && delay.compareTo(maxDelay) < 0; i++) {
            delay = delay.multipliedBy(2);
        }
        return delay.compareTo(maxDelay) < 0 ? delay : maxDelay;
    }
}
