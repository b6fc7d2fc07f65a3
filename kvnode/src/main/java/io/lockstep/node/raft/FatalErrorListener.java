package io.lockstep.node.raft;

import org.jspecify.annotations.Nullable;

/**
 * Handles the first fatal error of the Raft group. The node has stopped voting and answering, and the process should
 * end.
 */
@FunctionalInterface
public interface FatalErrorListener {
    /**
     * Reports the fatal error. Called on any thread; must not block.
     *
     * @param what a one-line description for the operator
     * @param cause null if there is no exception
     */
    void onFatal(String what, @Nullable Throwable cause);
}
