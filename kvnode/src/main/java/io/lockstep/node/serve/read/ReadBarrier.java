package io.lockstep.node.serve.read;

import io.lockstep.node.error.KvException;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a client's read wait until this node's state is recent enough. Each method waits for a different guarantee.
 * {@link ReadGate} is the implementation, and this interface exists so that the services can be tested without a
 * cluster.
 *
 * <p>Any thread may call these methods, and none of them blocks. Deadlines are values of {@link System#nanoTime}.
 */
public interface ReadBarrier {
    /**
     * Completes once this node has every write that was acknowledged before the call. At a standby, that includes the
     * writes acknowledged by the site that it follows.
     *
     * @return fails with {@link KvException.Failed}: NO_LEADER, SOURCE_UNREACHABLE, SITE_SUPERSEDED, TIMEOUT,
     *     TOO_MANY_REQUESTS or STOPPED
     */
    CompletableFuture<?> await(long deadlineNanos);

    /**
     * Completes once this node has applied everything that this cluster had committed before the call. It does not
     * contact another site, so it suits state that is local to the cluster, such as members, users and leases.
     *
     * @return fails with {@link KvException.Failed}: NO_LEADER, TIMEOUT, TOO_MANY_REQUESTS or STOPPED
     */
    CompletableFuture<?> awaitCluster(long deadlineNanos);

    /**
     * Completes once this node's view has the revision.
     *
     * @return fails with {@link KvException.Rejected} FUTURE_REVISION if the cluster does not have it either, or as
     *     {@link #await} does
     */
    CompletableFuture<?> awaitRevision(long revision, long deadlineNanos);
}
