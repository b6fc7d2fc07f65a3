package io.lockstep.node.serve.read;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A read that waits until this node's state is new enough for it. */
final class WaitingRead {
    /** The {@link #minRevision} of a read that needs every write acknowledged before it arrived. */
    static final long NEWEST = 0;
    /** The {@link #minRevision} of a read of cluster-local state, for which a standby need not ask its source. */
    static final long OF_CLUSTER = -1;

    final long arrivedNanos;
    final long deadlineNanos;
    /** The lowest revision that satisfies this read, or {@link #NEWEST} or {@link #OF_CLUSTER}. */
    final long minRevision;
    /** The executor on which {@link #response} is completed. */
    final Executor executor;

    final CompletableFuture<Long> response = new CompletableFuture<>();

    private boolean ended;
    private long index;
    private @Nullable KvException failure;

    WaitingRead(long arrivedNanos, long deadlineNanos, long minRevision, Executor executor) {
        this.arrivedNanos = arrivedNanos;
        this.deadlineNanos = deadlineNanos;
        this.minRevision = minRevision;
        this.executor = executor;
    }

    boolean isOfKeys() {
        return minRevision != OF_CLUSTER;
    }

    /** Whether the deadline has passed, or the caller has stopped waiting. */
    boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0 || response.isDone();
    }

    boolean foundQueueFull() {
        return failure != null && failure.error() == KvError.TOO_MANY_REQUESTS;
    }

    boolean hasEnded() {
        return ended;
    }

    /** @param reached the index that the state had to reach; unused after a failure */
    void end(long reached, @Nullable KvException why) {
        if (ended) {
            throw new IllegalStateException("a read was completed twice");
        }
        ended = true;
        index = reached;
        failure = why;
    }

    /** Notifies the caller of the outcome. */
    void giveResponse() {
        if (failure == null) {
            response.complete(index);
        } else {
            response.completeExceptionally(failure);
        }
    }
}
