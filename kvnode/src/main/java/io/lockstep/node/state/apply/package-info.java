/**
 * Applies the log to the replicated state. Start with {@code Applier}, which executes the commands, and
 * {@code CommandKind}, the table of all commands. The apply thread (JRaft's FSM thread) is the only writer;
 * {@code ReplicatedState} is the entry point for other packages. No outcome depends on a clock, random numbers or the
 * order of a hash map, so all members reach the same state.
 */
@NullMarked
package io.lockstep.node.state.apply;

import org.jspecify.annotations.NullMarked;
