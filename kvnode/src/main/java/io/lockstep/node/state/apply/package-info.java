/**
 * Applies the Raft log to the replicated state. Start reading at {@code Applier}, which executes the commands, and at
 * {@code CommandKind}, which is the table of all commands. Other packages use {@code ReplicatedState} as their entry
 * point.
 *
 * <p>Only the apply thread, which is JRaft's state machine (FSM) thread, changes the state. The outcome of a command
 * never depends on a clock, on random numbers or on the iteration order of a hash map, so all members reach the same
 * state.
 */
@NullMarked
package io.lockstep.node.state.apply;

import org.jspecify.annotations.NullMarked;
