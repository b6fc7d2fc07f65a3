package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls that this node is serving, from the first byte of the request to the last byte of the response. There is
 * no queue, because a waiting call is an open one. The first half of the limit needs neither a lock nor the caller's name.
 * The second half has shares, which keep space for other clients. Any thread may call.
 */
final class OpenCallLimiter {
    /** Smaller requests are bounded by their number, and need no lock. */
    private static final int UNCOUNTED_BYTES = 4 << 10;

    /** The heap that a parsed step of a transaction takes in addition to its bytes. */
    private static final int STEP_BYTES = 160;

    /** The member that takes a call holds its steps three times: in the request, the log entry and the response. */
    private static final long MAX_STEPS = MemoryPlan.ofThisProcess().isReduced()
            ? MemoryPlan.ofThisProcess().budgetedHeapBytes() / 4 / STEP_BYTES
            : Long.MAX_VALUE;

    private final AdmissionControl admission;
    private final int maxCalls;
    private final long maxArrivingBytes = ResponseMemoryLimits.ofThisProcess().arrivingBytes();
    private final int maxUnshared;
    private final Semaphore unshared;
    private final Runnable endUnshared;
    private final Budget shared;
    private final Budget requestMemory;
    private final Budget parsedRequests;

    OpenCallLimiter(int maxCalls, AdmissionControl admission) {
        this.admission = admission;
        this.maxCalls = maxCalls;
        this.maxUnshared = maxCalls / 2;
        this.unshared = new Semaphore(maxUnshared);
        this.endUnshared = unshared::release;
        this.shared = admission.newBudget("open_calls", BudgetLimits.withoutQueue(maxCalls - maxUnshared));
        this.requestMemory = admission.newBudget("arriving_requests", BudgetLimits.withoutQueue(maxArrivingBytes));
        this.parsedRequests = admission.newBudget(
                "open_requests",
                BudgetLimits.withoutQueue(MemoryPlan.ofThisProcess().budgetedHeapBytes()
                        / (MemoryPlan.ofThisProcess().isReduced() ? 5 : 3)));
    }

    /** Counts a call, and returns what must run once at its end. Throws "too many requests" if it must be refused. */
    Runnable begin(RpcCall call) {
        if (unshared.tryAcquire()) {
            return endUnshared;
        }
        Permit permit = shared.tryAcquire(call.clientId(), 1);
        if (permit == null) {
            throw shared.refuse(call.clientId());
        }
        return permit::release;
    }

    /** Counts the refusal of a call that has waited too long to be read, and returns its error. */
    RuntimeException refuseLate(ClientId client) {
        return admission.refuse("unread_calls", client);
    }

    /**
     * Counts a parsed request until its call ends. A write that a later limit refuses stays on the heap until the event
     * loop answers it, and the loop first reads from all other connections. So this limit refuses at once.
     *
     * @return null if the request is too small to count
     * @throws RuntimeException "too many requests", or "too many operations" if the request can never fit
     */
    @Nullable
    Permit holdRequest(RpcCall call, Message request) {
        long steps = TxnSteps.of(request);
        if (steps > MAX_STEPS) {
            throw new KvException.Rejected(
                    KvError.TOO_MANY_OPS,
                    "it has " + steps + ", and this member's memory holds " + MAX_STEPS + ": split the request");
        }
        return holdBytes(call, request.getSerializedSize() + steps * STEP_BYTES);
    }

    @Nullable
    Permit holdBytes(RpcCall call, long bytes) {
        if (bytes <= UNCOUNTED_BYTES) {
            return null;
        }
        Permit permit = parsedRequests.tryAcquire(call.clientId(), bytes);
        if (permit == null) {
            throw parsedRequests.refuse(call.clientId());
        }
        return permit;
    }

    /** Returns the budget for the network buffers of requests that have not arrived whole. */
    Budget requestMemory() {
        return requestMemory;
    }

    /** Whether more than three quarters of the open calls, or of the {@link #requestMemory}, are in use. */
    boolean isCrowded() {
        return 4L * open() > 3L * maxCalls || 4 * requestMemory.used() > 3 * maxArrivingBytes;
    }

    int open() {
        return maxUnshared - unshared.availablePermits() + (int) shared.used();
    }
}
