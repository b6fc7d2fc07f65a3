/**
 * Decides when to save a Raft snapshot, and saves, transfers and verifies it. A snapshot consists of a checkpoint of
 * the state, and a manifest that lists the checkpoint's files with their checksums. The apply thread creates the
 * checkpoint, and a background thread then writes the manifest. A snapshot from the leader is downloaded by a thread of
 * the Raft group, and is verified before it replaces the state.
 */
@NullMarked
package io.lockstep.node.raft.snapshot;

import org.jspecify.annotations.NullMarked;
