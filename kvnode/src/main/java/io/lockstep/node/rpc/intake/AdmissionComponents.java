package io.lockstep.node.rpc.intake;

import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMetrics;

/** The parts that admit, count and limit the calls of clients. All transports share them. */
public record AdmissionComponents(
        CallAdmissionChecks admission,
        RpcMetrics metrics,
        OpenCallLimiter openCalls,
        OpenStreamTracker openStreams,
        ResponseMemory memory,
        RpcLimits limits) {
    /** The time limit of a call. */
    public long limitNanos() {
        return limits.requests().timeout().toNanos();
    }
}
