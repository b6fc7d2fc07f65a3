/**
 * Decides when a read may proceed. Any thread may call.
 *
 * <p>{@link io.lockstep.node.serve.read.ReadGate} holds linearizable reads, and reads with a minimum revision, until this
 * node's state is new enough for them. A follower's read waits twice, both times in {@code ReadRounds}: for the
 * leader's commit index, which {@link io.lockstep.node.serve.read.CommitIndexQuery} asks for, and then for this node to apply
 * that index.
 *
 * <p>For all other reads, {@link io.lockstep.node.serve.read.StalenessBound} proves a bound on the age of the state.
 */
@NullMarked
package io.lockstep.node.serve.read;

import org.jspecify.annotations.NullMarked;
