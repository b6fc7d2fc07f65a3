/**
 * Implements the peer port, which carries JRaft's requests and Lockstep's own calls between nodes over gRPC. Different
 * kinds of messages use different streams, called lanes, so that they don't wait for each other. The port has its own
 * event loops, and no code may block them for long. Only the raft package and its subpackages use this package, except
 * that other packages may read {@code ReplicationProgress}.
 */
@NullMarked
package io.lockstep.node.raft.transport;

import org.jspecify.annotations.NullMarked;
