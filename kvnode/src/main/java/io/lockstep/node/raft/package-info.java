/**
 * Raft consensus: the group, its transport, its log, membership changes and snapshots. Only this package and its
 * subpackages import JRaft. Other packages use {@link io.lockstep.node.raft.RaftGroup}, from any thread.
 */
@NullMarked
package io.lockstep.node.raft;

import org.jspecify.annotations.NullMarked;
