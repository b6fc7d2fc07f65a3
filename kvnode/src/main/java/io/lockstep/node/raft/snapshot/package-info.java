/**
 * The files of a Raft snapshot: a checkpoint of the state, and a list of its files with their checksums. Background
 * threads write the list after the apply thread has made the checkpoint. A snapshot is verified before the state is
 * replaced.
 */
@NullMarked
package io.lockstep.node.raft.snapshot;

import org.jspecify.annotations.NullMarked;
