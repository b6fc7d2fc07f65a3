/**
 * What all services of the client port share: the definition of a method ({@link io.lockstep.node.rpc.RpcDefinition}),
 * a call in progress, limits, the one mapping of errors to gRPC, the security log, and the interfaces through which the
 * services reach the rest of the node ({@link io.lockstep.node.rpc.NodeServices}). Runs on the client port's event
 * loops and on the read pool. The subpackages use this package, and the node implements its interfaces.
 */
@NullMarked
package io.lockstep.node.rpc;

import org.jspecify.annotations.NullMarked;
