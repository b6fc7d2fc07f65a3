/**
 * Decides how long a member waits for another one, and measures what those timeouts depend on: congestion, lost CPU time and the
 * progress of work. It has no threads, and each class says who may call it.
 */
@NullMarked
package io.lockstep.node.raft.timing;

import org.jspecify.annotations.NullMarked;
