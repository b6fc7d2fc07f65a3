package io.lockstep.node.raft.log;

/**
 * The indexes that the state and the newest snapshot have reached, which show how long the log must be.
 *
 * @param stateAppliedIndex the last entry in the durable state
 * @param snapshotIndex the last entry in the newest snapshot, 0 for none
 * @param snapshotInstalled whether that snapshot came from another member, so that its entries may never have been in
 *     this log
 */
public record RequiredLogIndexes(long stateAppliedIndex, long snapshotIndex, boolean snapshotInstalled) {}
