package io.lockstep.node.serve.read;

import java.util.concurrent.CompletableFuture;

/**
 * Finds the position that this node's state must reach in order to include every write that was acknowledged before the
 * query started.
 */
@FunctionalInterface
public interface ReadPositionQuery {
    /** Asks without blocking; any thread may answer. If the response fails or never comes, the next round asks again. */
    CompletableFuture<ReadPosition> ask();
}
