package io.lockstep.node.rpc.intake;

import io.lockstep.node.rpc.RpcLimits;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the calls that this node is serving, from the first byte of the request to the last byte of the answer. One more
 * than the limit is rejected as "too many requests". Any thread may call.
 */
public final class OpenCallLimiter {
    private final int maxCalls;
    private final AtomicInteger calls = new AtomicInteger();

    public OpenCallLimiter(RpcLimits limits) {
        this.maxCalls = limits.calls().maxOpen();
    }

    /** Counts a call. Returns false, and does not count it, if there are too many. */
    public boolean begin() {
        if (calls.incrementAndGet() <= maxCalls) {
            return true;
        }
        calls.decrementAndGet();
        return false;
    }

    /** Must be called once for each call that was counted. */
    public void end() {
        calls.decrementAndGet();
    }

    public int open() {
        return calls.get();
    }
}
