package io.lockstep.node.rpc.limit;

import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.rpc.RpcCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs the work of calls on a few threads, and lets their clients take turns. Any thread may call. */
public final class FairExecutor {
    private final Budget turns;
    private final Executor threads;

    /** @param turns has a permit for each thread */
    public FairExecutor(Budget turns, Executor threads) {
        this.turns = turns;
        this.threads = threads;
    }

    /** Runs the work in the call's turn, which ends when the work returns. May fail with TOO_MANY_REQUESTS. */
    public <R> CompletableFuture<R> submit(RpcCall call, Supplier<CompletableFuture<R>> work) {
        CompletableFuture<R> result = call.awaitPermit(turns, 1).thenCompose(turn -> {
            try {
                return CompletableFuture.supplyAsync(() -> runIn(turn, work), threads)
                        .thenCompose(Function.identity());
            } catch (RejectedExecutionException full) {
                turn.release();
                throw turns.refuse(turn.client());
            }
        });
        // Cancelling the stage itself would skip its action, and so never release a turn that is granted just then.
        return result.copy();
    }

    private static <R> CompletableFuture<R> runIn(Budget.Permit turn, Supplier<CompletableFuture<R>> work) {
        try {
            return work.get();
        } finally {
            turn.release();
        }
    }

    public int waiting() {
        return turns.waiting();
    }
}
