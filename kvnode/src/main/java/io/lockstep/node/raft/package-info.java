/**
 * The types that the Raft layer shares with other packages: its settings, its members and its callbacks. The
 * subpackages implement the layer, and only they import the JRaft library. The entry point for other packages is
 * {@code raft.group.RaftGroup}.
 */
@NullMarked
package io.lockstep.node.raft;

import org.jspecify.annotations.NullMarked;
