package io.lockstep.node.raft.transport;

import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that is waiting for its response. It is completed only once, by the thread that removes it from the map of
 * pending requests.
 */
final class PendingRequest {
    private static final Logger LOG = LoggerFactory.getLogger(PendingRequest.class);

    /** Receives the outcome of a request: either a response or an error, never both. */
    @FunctionalInterface
    interface Callback {
        void complete(@Nullable Message response, @Nullable Throwable error);
    }

    private final long timeoutNanos;
    private final Executor executor;
    private final Callback callback;
    /** When the timeout began. Only the timer thread uses it once the request is sent. */
    private long sinceNanos = System.nanoTime();

    PendingRequest(long timeoutMillis, Executor executor, Callback callback) {
        this.timeoutNanos = timeoutMillis * 1_000_000;
        this.executor = executor;
        this.callback = callback;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - sinceNanos > timeoutNanos;
    }

    void restartTimeout(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /** Runs the callback. Never throws: an exception in JRaft's closure must not end an event loop or the timer. */
    void complete(@Nullable Message response, @Nullable Throwable error) {
        try {
            executor.execute(() -> run(response, error));
        } catch (RejectedExecutionException e) {
            // JRaft's pools refuse tasks when they are full or shut down, and a lost callback would stop a replicator
            // permanently.
            run(response, error);
        }
    }

    private void run(@Nullable Message response, @Nullable Throwable error) {
        try {
            callback.complete(response, error);
        } catch (RuntimeException | Error e) {
            LOG.error("a callback of the peer transport failed", e);
        }
    }
}
