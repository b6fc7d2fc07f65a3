package io.lockstep.node.rpc;

import io.grpc.MethodDescriptor;

/**
 * The definition of one API method, called a row of the API: the method, who may call it, its paths in the JSON
 * gateway, and its handler. Each service lists its rows in {@code rpcs()}. Both gRPC and the gateway serve from these
 * rows.
 */
public sealed interface Rpc permits UnaryRpc, StreamRpc {
    /** The method's name, and the wire format of its messages. */
    MethodDescriptor<?, ?> method();

    AccessRule access();

    JsonPaths json();

    /** The method's full name, such as {@code etcdserverpb.KV/Put}. */
    default String name() {
        return method().getFullMethodName();
    }
}
