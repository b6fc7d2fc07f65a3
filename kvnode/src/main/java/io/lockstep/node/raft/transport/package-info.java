/**
 * The peer port: JRaft's requests and calls between nodes, over gRPC. Messages of different kinds use different
 * streams, called lanes, so that they don't wait for each other. The port has event loops of its own, which nothing may
 * block for long. Only the raft package uses it, except that others may read {@code ReplicationProgress}.
 */
@NullMarked
package io.lockstep.node.raft.transport;

import org.jspecify.annotations.NullMarked;
