/**
 * The types that Raft consensus shares with the other packages: its settings, members and callbacks. The subpackages do the work,
 * and they alone import JRaft. Other packages begin at raft.group.RaftGroup.
 */
@NullMarked
package io.lockstep.node.raft;

import org.jspecify.annotations.NullMarked;
