package io.lockstep.node.rpc.intake;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ResponseMemoryLimits;
import io.lockstep.node.rpc.RpcCall;
import java.net.SocketAddress;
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
    private final Function<RpcCall, Optional<String>> userLookup;

    public OpenCallLimiter(int maxCalls, AdmissionControl admission, Function<RpcCall, Optional<String>> userLookup) {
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

    /** Counts the refusal of a call that has waited too long to be read. */
    public void reportLate(@Nullable SocketAddress client) {
        admission.report("unread_calls", new ClientId("", client == null ? "a local client" : client));
    }

    /** Logs and counts the end of a connection whose calls expire before they are read. */
    public void reportExpired(@Nullable SocketAddress client) {
        admission.reportDrop(DropReason.EXPIRED_CALLS, client);
    }

    /**
     * Counts a parsed request until its call ends. A write that a later limit refuses stays on the heap until the event
     * loop answers it, and the loop first reads from all other connections. So this limit refuses at once.
     *
     * @return null if the request is too small to count
     * @throws RuntimeException "too many requests", or "too many operations" if the request can never fit
     */
    public @Nullable Permit holdRequest(RpcCall call, Message request) {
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
    public Budget requestMemory() {
        return requestMemory;
    }

    /** Whether more than three quarters of the open calls, or of the {@link #requestMemory}, are in use. */
    public boolean isCrowded() {
        return 4L * open() > 3L * maxCalls || 4 * requestMemory.used() > 3 * maxArrivingBytes;
    }

    /** Logs the end of a call whose request has not arrived. */
    public void reportSlow(RpcCall call) {
        admission.reportDrop(DropReason.SLOW_REQUEST, call.client());
    }

    public int open() {
        return maxUnshared - unshared.availablePermits() + (int) shared.used();
    }
}
