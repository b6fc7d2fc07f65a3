package io.lockstep.harness.cluster;

/**
 * The lifetime of one process of a node as a member. Times are {@link System#nanoTime}.
 *
 * @param removedNanos when its removal from the cluster was requested, or {@link #NEVER}. A removed process may still
 *     answer for a moment
 */
public record ProcessLifetime(long startedNanos, long removedNanos) {
    public static final long NEVER = Long.MAX_VALUE;

    public static ProcessLifetime since(long startedNanos) {
        return new ProcessLifetime(startedNanos, NEVER);
    }
}
