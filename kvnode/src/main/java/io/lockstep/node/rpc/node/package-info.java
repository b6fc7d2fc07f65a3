/**
 * The parts of the node that the client port's services call ({@link io.lockstep.node.rpc.node.NodeServices}).
 * {@code boot.wiring} collects them when it opens the port. Any thread may use these records.
 */
@NullMarked
package io.lockstep.node.rpc.node;

import org.jspecify.annotations.NullMarked;
