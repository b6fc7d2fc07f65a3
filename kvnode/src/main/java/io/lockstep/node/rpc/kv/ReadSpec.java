package io.lockstep.node.rpc.kv;

import io.lockstep.node.rpc.RpcCall;

/** What a call wants to read, and at which consistency level. */
record ReadSpec<R>(RpcCall call, ReadConsistency consistency, ReadExecutor.Cost cost, ReadExecutor.Body<R> body) {
    ReadSpec<R> asLinearizable() {
        return new ReadSpec<>(call, ReadConsistency.LINEARIZABLE, cost, body);
    }
}
