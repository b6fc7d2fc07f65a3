package io.lockstep.client;

import java.time.Duration;

/**
 * How often and how fast a call is repeated after a definite failure.
 *
 * @param maxAttempts all attempts of one call, the first included
 * @param maxUnreached attempts in a row that reached no server, after which the call gives up: low for a person, who
 *     may have mistyped an address, and high for a service, which should wait
 * @param firstBackoff the mean of the first wait; each further one is twice as long. A wait is drawn at random
 *     between half and one and a half times its mean, so that clients that failed together do not return together
 * @param maxBackoff the limit for the mean of a wait
 */
public record RetryPolicy(int maxAttempts, int maxUnreached, Duration firstBackoff, Duration maxBackoff) {
    /** Up to 20 attempts, with pauses from 25 ms to half a second. */
    public static final RetryPolicy DEFAULT = new RetryPolicy(20, 20, Duration.ofMillis(25), Duration.ofMillis(500));
    /** One attempt. */
    public static final RetryPolicy NONE = new RetryPolicy(1, 1, Duration.ofMillis(25), Duration.ofMillis(25));

    public RetryPolicy {
        if (maxAttempts < 1 || maxUnreached < 1) {
            throw new IllegalArgumentException("maxAttempts is " + maxAttempts + " and maxUnreached " + maxUnreached
                    + "; both must be at least 1");
        }
        if (firstBackoff.isNegative() || firstBackoff.isZero() || maxBackoff.compareTo(firstBackoff) < 0) {
            throw new IllegalArgumentException("firstBackoff is " + firstBackoff + " and maxBackoff " + maxBackoff
                    + "; the first must be above 0 and the second not below it");
        }
    }

    /** Returns the same policy with another {@link #maxUnreached}. */
    public RetryPolicy withMaxUnreached(int attempts) {
        return new RetryPolicy(maxAttempts, attempts, firstBackoff, maxBackoff);
    }
}
