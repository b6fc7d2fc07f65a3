package io.lockstep.node.rpc;

import java.util.concurrent.CompletableFuture;

/** What reads wait for. Any thread; does not block. */
public interface ReadGate {
    /**
     * For reads of keys. Ends once this node's newest view holds every write that was acknowledged before the call, at
     * a standby by the site that it follows; or exceptionally with a {@link io.lockstep.node.error.KvException} by the
     * deadline at the latest. Point reads run on the thread that completes it; larger ones leave it at once.
     *
     * @param deadlineNanos on the clock of {@link System#nanoTime}
     */
    CompletableFuture<?> await(long deadlineNanos);

    /**
     * For what this cluster decides about itself, such as members and users: the same, but no other site is asked. So
     * it also ends while the source of a standby is lost.
     */
    CompletableFuture<?> awaitCluster(long deadlineNanos);

    /**
     * Ends once this node's newest view has the revision; with FUTURE_REVISION if no acknowledged write has it, else as
     * {@link #await} does.
     */
    CompletableFuture<?> awaitRevision(long revision, long deadlineNanos);
}
