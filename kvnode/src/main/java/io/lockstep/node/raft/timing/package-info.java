/**
 * Decides how long a member waits for another member, and measures the inputs of those timeouts: network congestion,
 * lost CPU time and the progress of work. The package has no threads of its own. The comments of each class say which
 * threads may call it.
 */
@NullMarked
package io.lockstep.node.raft.timing;

import org.jspecify.annotations.NullMarked;
