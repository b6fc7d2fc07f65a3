/**
 * Puts the parts of the Raft group together, and offers proposals, read indexes and changes of members to the other packages. Any
 * thread may call RaftGroup.
 */
@NullMarked
package io.lockstep.node.raft.group;

import org.jspecify.annotations.NullMarked;
