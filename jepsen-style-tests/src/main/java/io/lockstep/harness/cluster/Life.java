package io.lockstep.harness.cluster;

/**
 * One process of a node.
 *
 * @param removedNanos when it was about to be removed from the cluster: from then on it is no member, though it may answer for a moment;
 *     {@link #NEVER} if it was not
 */
public record Life(long startedNanos, long removedNanos) {
    public static final long NEVER = Long.MAX_VALUE;

    public static Life since(long startedNanos) {
        return new Life(startedNanos, NEVER);
    }
}
