package io.lockstep.node.embedded;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.lockstep.node.KvNode;
import java.util.function.Supplier;

/** An in-process channel that always reaches the current node of a {@link RestartableNode}, also after a restart. */
final class NodeChannel extends Channel {
    private final Supplier<KvNode> node;

    NodeChannel(Supplier<KvNode> node) {
        this.node = node;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        // A stopped node's channel is shut down, so the call fails with UNAVAILABLE.
        return node.get().channel().newCall(method, options);
    }

    @Override
    public String authority() {
        return node.get().channel().authority();
    }
}
