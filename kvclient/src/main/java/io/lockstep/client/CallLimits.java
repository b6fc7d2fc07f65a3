package io.lockstep.client;

import com.google.errorprone.annotations.CheckReturnValue;

/**
 * The client's backpressure: a caller that outpaces the cluster waits, instead of filling memory with requests.
 * Calls beyond the limits wait in order, until their deadlines. If too many are waiting already, a call fails at once
 * with a {@link DefiniteFailure} (code {@code RESOURCE_EXHAUSTED}). When a server answers "too many requests", the
 * client lowers its limit for a while.
 *
 * @param maxCalls the most calls in flight, including calls between two attempts; at least 1
 * @param maxBytes the most bytes of requests in flight, and also of waiting requests. A larger request is sent alone
 * @param maxWaiting the most calls that may wait; with 0, a call beyond the limits fails at once
 */
@CheckReturnValue
public record CallLimits(int maxCalls, long maxBytes, int maxWaiting) {
    /** 1,000 calls and 64 MiB in flight, 10,000 calls waiting. */
    public static final CallLimits DEFAULT = new CallLimits(1_000, 64L << 20, 10_000);

    /**
     * @throws IllegalArgumentException if a limit is too small
     */
    public CallLimits {
        if (maxCalls < 1 || maxBytes < 1 || maxWaiting < 0) {
            throw new IllegalArgumentException("maxCalls is " + maxCalls + ", maxBytes " + maxBytes + " and maxWaiting "
                    + maxWaiting + "; the first two must be at least 1, and maxWaiting at least 0");
        }
    }

    /** Returns the same limits without waiting: a call beyond them is refused at once. */
    public CallLimits refuseWhenFull() {
        return new CallLimits(maxCalls, maxBytes, 0);
    }
}
