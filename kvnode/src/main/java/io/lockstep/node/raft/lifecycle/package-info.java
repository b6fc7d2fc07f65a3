/**
 * What the parts of a running group share: whether it still runs, its view of the leader and the members, and its timer threads. Any
 * thread may read them.
 */
@NullMarked
package io.lockstep.node.raft.lifecycle;

import org.jspecify.annotations.NullMarked;
