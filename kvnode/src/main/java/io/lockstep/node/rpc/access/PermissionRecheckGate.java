package io.lockstep.node.rpc.access;

import com.google.protobuf.Message;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.proto.write.BatchRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets denied requests wait until this member has caught up. One stream or batch can have thousands of them, and a made-up
 * token is enough. So they have a budget, which keeps them from filling the heap or the queue of linearizable reads.
 */
final class PermissionRecheckGate {
    static final int MAX_WAITING = 32_768;
    private static final long MAX_BYTES = MemoryPlan.ofThisProcess().reduced(32 << 20);

    private final ReadBarrier barrier;
    private final Budget budget;

    PermissionRecheckGate(ReadBarrier barrier, AdmissionControl admission) {
        this.barrier = barrier;
        this.budget = admission.sharedBudget("denied_requests", BudgetLimits.withoutQueue(MAX_BYTES));
    }

    /**
     * See {@link ReadBarrier#awaitCluster}.
     *
     * @return null if too many wait; the refusal is then reported
     */
    @Nullable
    CompletableFuture<?> await(RpcCall call) {
        ClientId client = call.clientId();
        Permit permit = budget.tryAcquire(client, Math.max(heldBytes(call), MAX_BYTES / MAX_WAITING));
        if (permit == null) {
            budget.report(client);
            return null;
        }
        CompletableFuture<?> open = barrier.awaitCluster(call.deadlineNanos());
        open.whenComplete((there, failure) -> permit.release());
        return open;
    }

    /** Each write of a batch waits by itself. */
    private static int heldBytes(RpcCall call) {
        Message request = call.request();
        int parts = request instanceof BatchRequest batch ? Math.max(1, batch.getWritesCount()) : 1;
        return request == null ? 0 : request.getSerializedSize() / parts;
    }
}
