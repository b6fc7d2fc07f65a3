package io.lockstep.node.rpc;

import io.grpc.MethodDescriptor;

/**
 * The definition of one API method: the method, who may call it, its paths in the JSON gateway, and its handler. Each
 * service lists its definitions in {@code rpcs()}. Both gRPC and the gateway serve from them.
 */
public sealed interface RpcDefinition permits UnaryRpc, StreamRpc {
    /** The method's name, and the wire format of its messages. */
    MethodDescriptor<?, ?> method();

    AccessRule access();

    JsonPaths json();

    /** The method's full name, such as {@code etcdserverpb.KV/Put}. */
    default String name() {
        return method().getFullMethodName();
    }
}
