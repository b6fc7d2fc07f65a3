package io.lockstep.node.serve.read;

import java.util.concurrent.CompletableFuture;

/** Finds the position that a state must reach to include every write acknowledged before the question. */
@FunctionalInterface
public interface ReadPositionQuery {
    /** Asks without blocking; any thread may answer. If the answer fails or never comes, the next round asks again. */
    CompletableFuture<ReadPosition> ask();
}
