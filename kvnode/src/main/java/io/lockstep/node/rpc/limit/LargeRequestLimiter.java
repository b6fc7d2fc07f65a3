package io.lockstep.node.rpc.limit;

import com.google.protobuf.Message;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.rpc.RpcCall;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Bounds the memory of large requests whose calls may wait. There is no queue, because a request that waited in it
 * would take the same memory. Any thread may call.
 */
public final class LargeRequestLimiter {
    /** The limits on open calls and streams bound the memory of requests up to this size. */
    public static final int SMALL_BYTES = 1 << 10;

    private final Budget budget;

    /** @param limit the name in the log and the metric */
    public LargeRequestLimiter(AdmissionControl admission, String limit) {
        this.budget = admission.newBudget(
                limit, BudgetLimits.withoutQueue(MemoryPlan.ofThisProcess().budgetedHeapBytes() / 16));
    }

    /** Counts the call's request until its work ends. Fails with TOO_MANY_REQUESTS if it exceeds its client's share. */
    public <R> CompletableFuture<R> during(RpcCall call, Supplier<CompletableFuture<R>> work) {
        Message request = call.request();
        if (request == null || request.getSerializedSize() <= SMALL_BYTES) {
            return work.get();
        }
        Budget.Permit memory = budget.tryAcquire(call.clientId(), request.getSerializedSize());
        if (memory == null) {
            return CompletableFuture.failedFuture(budget.refuse(call.clientId()));
        }
        CompletableFuture<R> result = CompletableFuture.completedFuture(work).thenCompose(Supplier::get);
        result.whenComplete((response, failure) -> memory.release());
        return result;
    }
}
