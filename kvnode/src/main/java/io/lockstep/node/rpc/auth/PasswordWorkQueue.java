package io.lockstep.node.rpc.auth;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.auth.PasswordHasher.Caller;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Lets password work wait for a thread, and answers equal checks together. Each call has its own place in the queue, with
 * its own deadline. The first whose turn comes does the work, and the others leave with its result. No result is kept.
 *
 * <p>Any thread may call. The lock is between the callers and the threads that do the work.
 */
final class PasswordWorkQueue {
    /**
     * How many different checks of one connection may share the results of others. Without this bound, a connection could
     * fill the queue with guesses, and the user's own log-in would test them all at once.
     */
    static final int MAX_SHARED_PER_CONNECTION = 4;

    private final Budget turns;
    private final Executor threads;
    private final SetMultimap<Object, CompletableFuture<Boolean>> sharers = LinkedHashMultimap.create();
    private final Map<ClientId, Multiset<Object>> sharedByClient = new HashMap<>();

    /** @param turns has one permit for each of the threads */
    PasswordWorkQueue(Budget turns, Executor threads) {
        this.turns = turns;
        this.threads = threads;
    }

    /** Cancelling the future leaves the queue. */
    <T> CompletableFuture<T> run(Caller caller, Supplier<T> work) {
        return enqueue(new CompletableFuture<>(), caller, work);
    }

    /** @param inputs equal only for checks that have the same result */
    CompletableFuture<Boolean> check(Caller caller, Object inputs, Supplier<Boolean> work) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        if (join(caller.client(), inputs, result)) {
            result.whenComplete((right, failure) -> leave(caller.client(), inputs, result));
        }
        return enqueue(result, caller, () -> {
            Boolean right = work.get();
            takeSharers(inputs).forEach(sharer -> sharer.complete(right));
            return right;
        });
    }

    private synchronized boolean join(ClientId client, Object inputs, CompletableFuture<Boolean> result) {
        Multiset<Object> shared = sharedByClient.computeIfAbsent(client, none -> HashMultiset.create());
        if (!shared.contains(inputs) && shared.elementSet().size() >= MAX_SHARED_PER_CONNECTION) {
            return false;
        }
        shared.add(inputs);
        return sharers.put(inputs, result);
    }

    private synchronized void leave(ClientId client, Object inputs, CompletableFuture<Boolean> result) {
        sharers.remove(inputs, result);
        sharedByClient.computeIfPresent(client, (same, shared) -> {
            shared.remove(inputs);
            return shared.isEmpty() ? null : shared;
        });
    }

    private synchronized Set<CompletableFuture<Boolean>> takeSharers(Object inputs) {
        return sharers.removeAll(inputs);
    }

    private <T> CompletableFuture<T> enqueue(CompletableFuture<T> result, Caller caller, Supplier<T> work) {
        CompletableFuture<Permit> turn =
                turns.acquire(caller.client(), 1, caller.requestBytes(), caller.deadlineNanos());
        result.whenComplete((value, failure) -> turn.cancel(false));
        turn.whenComplete((permit, refusal) -> {
            if (refusal != null) {
                result.completeExceptionally(refusal);
                return;
            }
            try {
                threads.execute(() -> complete(result, work, permit));
            } catch (RejectedExecutionException closed) {
                result.completeExceptionally(new KvException.Failed(KvError.STOPPED));
                permit.release();
            }
        });
        return result;
    }

    private static <T> void complete(CompletableFuture<T> result, Supplier<T> work, Permit permit) {
        try {
            if (!result.isDone()) {
                result.complete(work.get());
            }
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        } finally {
            permit.release();
        }
    }
}
