package io.lockstep.jepsen.check;

/**
 * A call as the linearizability checker sees it.
 *
 * @param returnedNanos {@link #OPEN} if the call may take effect at any time after its invocation, or never
 * @param label the call's description in a report
 */
public record TimedCall<C>(C action, long invokedNanos, long returnedNanos, String label) {
    public static final long OPEN = Long.MAX_VALUE;

    boolean open() {
        return returnedNanos == OPEN;
    }
}
