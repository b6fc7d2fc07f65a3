package io.lockstep.node.rpc.intake;

import io.grpc.Metadata;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.rpc.ResponseMemoryLimits;
import io.lockstep.node.rpc.RpcCall;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls that this node is serving, from the first byte of the request to the last byte of the answer. There is
 * no queue, because a waiting call is an open one. The first half of the limit needs neither a lock nor the caller's name.
 * The second half has shares, which keep space for other clients. Any thread may call.
 */
public final class OpenCallLimiter {
    private final int maxUnshared;
    private final Semaphore unshared;
    private final Runnable endUnshared;
    private final Budget shared;
    private final Budget requestMemory;
    private final Function<RpcCall, Optional<String>> userLookup;

    public OpenCallLimiter(int maxCalls, AdmissionControl admission, Function<RpcCall, Optional<String>> userLookup) {
        this.maxUnshared = maxCalls / 2;
        this.unshared = new Semaphore(maxUnshared);
        this.endUnshared = unshared::release;
        this.shared = admission.newBudget("open_calls", BudgetLimits.withoutQueue(maxCalls - maxUnshared));
        this.requestMemory = admission.newBudget(
                "arriving_requests",
                BudgetLimits.withoutQueue(ResponseMemoryLimits.ofThisProcess().directBytes() / 8 * 3));
        this.userLookup = userLookup;
    }

    /** Counts a call, and returns what must run once at its end. Returns null if the call must be refused. */
    public @Nullable Runnable begin(RpcCall call, Metadata metadata) {
        if (unshared.tryAcquire()) {
            return endUnshared;
        }
        call.setCredentials(call.credentials().withTokenOf(metadata));
        call.setUserLookup(userLookup);
        Permit permit = shared.tryAcquire(call.clientId(), 1);
        if (permit == null) {
            shared.report(call.clientId());
            return null;
        }
        return permit::release;
    }

    /** Returns the budget for the network buffers of requests that have not arrived whole. */
    public Budget requestMemory() {
        return requestMemory;
    }

    public int open() {
        return maxUnshared - unshared.availablePermits() + (int) shared.used();
    }
}
