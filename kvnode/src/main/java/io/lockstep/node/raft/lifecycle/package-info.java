/**
 * Holds what the parts of a running Raft group share: whether the group is still running, its view of the leader and
 * the members, and its timer threads. Any thread may read this shared state.
 */
@NullMarked
package io.lockstep.node.raft.lifecycle;

import org.jspecify.annotations.NullMarked;
