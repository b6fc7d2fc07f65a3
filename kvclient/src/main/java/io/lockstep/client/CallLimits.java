package io.lockstep.client;

/**
 * How much one client may have in flight at once, so that a caller that is faster than the cluster waits instead of
 * filling memory. Beyond that, a call waits for its turn, in order and until its deadline. When too many wait already,
 * it is refused at once with a {@link DefiniteFailure} (code RESOURCE_EXHAUSTED). When a server answers "too many
 * requests", the client has fewer calls in flight for a while.
 *
 * @param maxCalls calls in flight, including those between two attempts; at least 1
 * @param maxBytes the size of their requests together; a larger request is sent alone. As many bytes may wait
 * @param maxWaiting calls that wait for their turn; 0: a call beyond the limits is refused at once
 */
public record CallLimits(int maxCalls, long maxBytes, int maxWaiting) {
    /** 1,000 calls and 64 MiB in flight, 10,000 calls waiting. */
    public static final CallLimits DEFAULT = new CallLimits(1_000, 64L << 20, 10_000);

    /** @throws IllegalArgumentException with one line if a limit is too small */
    public CallLimits {
        if (maxCalls < 1 || maxBytes < 1 || maxWaiting < 0) {
            throw new IllegalArgumentException("maxCalls is " + maxCalls + " and maxBytes " + maxBytes
                    + "; both must be at least 1, and maxWaiting, which is " + maxWaiting + ", at least 0");
        }
    }

    /** Returns the same limits without waiting: a call beyond them is refused at once. */
    public CallLimits refuseWhenFull() {
        return new CallLimits(maxCalls, maxBytes, 0);
    }
}
