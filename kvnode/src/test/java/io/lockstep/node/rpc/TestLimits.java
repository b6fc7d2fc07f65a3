package io.lockstep.node.rpc;

import io.lockstep.node.config.NodeLimits;

/** The limits of the client port in a node with default settings. */
public final class TestLimits {
    public static final RpcLimits DEFAULTS = RpcLimits.of(
            NodeLimits.DEFAULT.maxRequestBytes(),
            NodeLimits.DEFAULT.maxTxnOps(),
            NodeLimits.DEFAULT.maxConcurrentStreams());

    private TestLimits() {}
}
