/**
 * The files of a Raft snapshot: a checkpoint of the state, and a list of its files with their checksums. Background
 * threads write the list after the apply thread has made the checkpoint. A thread of the group downloads the leader's
 * snapshot, and verifies it before the state is replaced.
 */
@NullMarked
package io.lockstep.node.raft.snapshot;

import org.jspecify.annotations.NullMarked;
