package io.lockstep.client.internal.call;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;

/**
 * The result of an operation that takes several calls. It fails when the client is closed, and its timers are cancelled
 * when it completes. Thread safe.
 */
public record PendingOperation<R>(RpcCaller caller, CompletableFuture<R> result) {
    public static final String CLOSED = "the client was closed";

    public static <R> PendingOperation<R> start(RpcCaller caller) {
        PendingOperation<R> operation = new PendingOperation<>(caller, new CompletableFuture<>());
        Runnable closing = () -> operation.fail(Status.Code.CANCELLED, CLOSED);
        caller.balancer().register(closing);
        operation.result.whenComplete((got, failure) -> caller.balancer().unregister(closing));
        return operation;
    }

    /** Runs the task on the event loop after this time, unless the operation has ended. */
    public void after(long nanos, Runnable task) {
        ScheduledFuture<?> timer = caller.balancer().schedule(nanos, task);
        if (timer != null) {
            result.whenComplete((got, failure) -> timer.cancel(false));
        }
    }

    public boolean isDone() {
        return result.isDone();
    }

    public void fail(Status.Code code, String why) {
        if (!result.isDone()) {
            result.completeExceptionally(caller.refusal(code, why));
        }
    }

    /**
     * Fails the operation because the cluster has not answered.
     *
     * @param last the latest failure of a call, or null if there was none
     */
    public void failUnanswered(@Nullable Throwable last) {
        String cause = last == null ? "" : ": " + last.getMessage();
        fail(Status.Code.DEADLINE_EXCEEDED, "the cluster did not answer before the wait was over" + cause);
    }
}
