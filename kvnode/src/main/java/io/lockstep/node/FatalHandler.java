package io.lockstep.node;

import org.jspecify.annotations.Nullable;

/**
 * A callback that runs once when a node can't continue: its disk fails, its data is inconsistent, or it can't execute a
 * log entry. From then on the node neither votes nor acknowledges writes, so it can't harm the cluster. The program
 * that started the node decides whether the process ends. The call may come before {@link KvNode#start} has returned. A
 * node that can't start at all throws an exception instead.
 */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Runs on any thread. Must not block, and must not close the node, because closing waits for the thread that runs
     * this callback.
     *
     * @param what a one-line description of the failure, for the operator
     * @param cause null if there is no exception
     */
    void onFatal(String what, @Nullable Throwable cause);
}
