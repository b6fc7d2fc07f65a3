package io.lockstep.client;

import java.time.Duration;

/**
 * How often and how soon a call is retried after a definite failure. A numbered write that may have arrived is repeated
 * until its deadline, unless {@code maxAttempts} is 1.
 *
 * @param maxAttempts the most attempts of one call, including the first
 * @param maxUnreached the call gives up after this many consecutive attempts that reach no server. Choose a low number
 *     for an interactive tool, where the address may be mistyped, and a high number for a service
 * @param firstBackoff the mean of the first pause; the mean doubles with each attempt. Each pause is drawn at random
 *     between 0.5 and 1.5 times its mean, so that clients that failed together do not retry together
 * @param maxBackoff the upper limit for the mean of a pause
 */
public record RetryPolicy(int maxAttempts, int maxUnreached, Duration firstBackoff, Duration maxBackoff) {
    /** Up to 20 attempts, with pauses from 25 ms to half a second. */
    public static final RetryPolicy DEFAULT = new RetryPolicy(20, 20, Duration.ofMillis(25), Duration.ofMillis(500));
    /** A single attempt, without retries. */
    public static final RetryPolicy NONE = new RetryPolicy(1, 1, Duration.ofMillis(25), Duration.ofMillis(25));

    public RetryPolicy {
        if (maxAttempts < 1 || maxUnreached < 1) {
            throw new IllegalArgumentException("maxAttempts is " + maxAttempts + " and maxUnreached " + maxUnreached
                    + "; both must be at least 1");
        }
        if (firstBackoff.isNegative() || firstBackoff.isZero() || maxBackoff.compareTo(firstBackoff) < 0) {
            throw new IllegalArgumentException("firstBackoff is " + firstBackoff + " and maxBackoff " + maxBackoff
                    + "; firstBackoff must be above 0, and maxBackoff at least as long");
        }
    }

    /** Returns the same policy with another {@link #maxUnreached}. */
    public RetryPolicy withMaxUnreached(int attempts) {
        return new RetryPolicy(maxAttempts, attempts, firstBackoff, maxBackoff);
    }
}
