/**
 * Assembles the Raft group from its parts, and replays the log at a start or for an offline command. Through
 * {@code RaftGroup}, other packages propose entries, obtain read indexes and change the membership. Any thread may call
 * {@code RaftGroup}.
 */
@NullMarked
package io.lockstep.node.raft.group;

import org.jspecify.annotations.NullMarked;
