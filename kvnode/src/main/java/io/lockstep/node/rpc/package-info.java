/**
 * What the services of the client port are written against: the definition of a method ({@link io.lockstep.node.rpc.RpcDefinition}),
 * their view of a call or a stream, the limits, and the one mapping of errors to gRPC. Any thread may call. The package
 * {@code rpc.call} runs the calls, and {@code rpc.grpc} and {@code rpc.http} translate the protocols.
 */
@NullMarked
package io.lockstep.node.rpc;

import org.jspecify.annotations.NullMarked;
