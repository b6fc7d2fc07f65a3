package io.lockstep.node.serve.expiry;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.KeepAlive;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Groups keep-alives into batches. Each batch becomes one command in the Raft log.
 *
 * <p>If no batch is in flight, a keep-alive is sent at once. Keep-alives that arrive while a batch is in flight are
 * collected in the next batch. That batch is sent when the outcome of the previous batch is known, or when it is full.
 * It is also sent after waiting for 50 ms, so that one lost message does not delay all renewals.
 *
 * <p>This class starts no threads and reads no clock. {@link KeepAliveBatcher} passes in the time, and ensures that
 * only one thread calls at a time.
 */
final class KeepAliveBatches {
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_PER_COMMAND = 5_000;

    /** How long a batch may take from its first keep-alive to its result, retries included. etcd waits as long. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

    private final Deque<PendingBatch> batches = new ArrayDeque<>();
    private int inFlight;
    private long pausedUntilNanos;

    KeepAliveBatches(long nowNanos) {
        pausedUntilNanos = nowNanos;
    }

    /** The keep-alives of one command in command order, each with the future that its callers wait on. */
    record PendingBatch(Map<KeepAlive, CompletableFuture<Long>> callers, long sinceNanos) {
        boolean isFull() {
            return callers.size() >= MAX_PER_COMMAND;
        }

        long deadlineNanos() {
            return sinceNanos + TIMEOUT_NANOS;
        }
    }

    CompletableFuture<Long> add(KeepAlive keepAlive, long nowNanos) {
        PendingBatch last = batches.peekLast();
        CompletableFuture<Long> shared = last == null ? null : last.callers.get(keepAlive);
        if (shared != null) {
            return shared;
        }
        if (last == null || last.isFull()) {
            last = new PendingBatch(new LinkedHashMap<>(), nowNanos);
            batches.addLast(last);
        }
        CompletableFuture<Long> caller = new CompletableFuture<>();
        last.callers.put(keepAlive, caller);
        return caller;
    }

    /** Returns the batch to send now, or null if none is due. Report its outcome to {@link #answered}. */
    @Nullable
    PendingBatch next(long nowNanos) {
        PendingBatch first = batches.peekFirst();
        if (first == null || nowNanos - pausedUntilNanos < 0) {
            return null;
        }
        if (inFlight > 0 && !first.isFull() && nowNanos - first.sinceNanos < MAX_WAIT_NANOS) {
            return null;
        }
        inFlight++;
        return batches.pollFirst();
    }

    /**
     * Records the outcome of a batch. A batch that was refused with {@code TOO_MANY_REQUESTS} certainly had no effect,
     * and is retried until its deadline.
     *
     * @return true if the outcome is final, false if the batch will be retried
     */
    boolean answered(PendingBatch batch, @Nullable Throwable failure, long nowNanos) {
        inFlight--;
        if (failure instanceof KvException.Failed failed
                && failed.error() == KvError.TOO_MANY_REQUESTS
                && nowNanos - batch.deadlineNanos() < 0) {
            batches.addFirst(batch);
            pausedUntilNanos = nowNanos + MAX_WAIT_NANOS;
            return false;
        }
        return true;
    }
}
