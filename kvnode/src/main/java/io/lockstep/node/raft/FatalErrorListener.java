package io.lockstep.node.raft;

import org.jspecify.annotations.Nullable;

/**
 * Handles the first fatal error of the Raft group. By the time of the call, the node has stopped voting and answering
 * requests, and the process should exit.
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
