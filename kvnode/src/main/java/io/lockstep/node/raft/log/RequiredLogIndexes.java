package io.lockstep.node.raft.log;

/**
 * The indexes that the state and the newest snapshot have reached. At startup, they show how far the log must extend if
 * no entries were lost.
 *
 * @param stateAppliedIndex the index of the last entry in the durable state
 * @param snapshotIndex the index of the last entry in the newest snapshot, or 0 if there is no snapshot
 * @param snapshotInstalled whether the newest snapshot was received from another member. If so, its entries may never
 *     have been in this member's log
 */
public record RequiredLogIndexes(long stateAppliedIndex, long snapshotIndex, boolean snapshotInstalled) {}
