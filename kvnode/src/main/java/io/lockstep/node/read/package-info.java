/**
 * Decides when a read may proceed. {@link io.lockstep.node.read.ReadGate} holds linearizable reads, and reads with a
 * minimum revision, until this node's state is new enough for them. For all other reads,
 * {@link io.lockstep.node.read.StalenessBound} proves a bound on the age of that state. Any thread may call.
 */
@NullMarked
package io.lockstep.node.read;

import org.jspecify.annotations.NullMarked;
