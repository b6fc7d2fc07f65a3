package io.lockstep.node.rpc.intake;

import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMetrics;

/** What admits, counts and limits the calls of clients, whichever transport brings them. */
public record CallIntake(
        Admission admission, RpcMetrics metrics, OpenCalls openCalls, OpenStreams openStreams, RpcLimits limits) {
    /** The longest that a call may take. */
    public long limitNanos() {
        return limits.requests().timeout().toNanos();
    }
}
