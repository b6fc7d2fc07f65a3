/**
 * Decides when a read may proceed. Any thread may call the public classes.
 *
 * <p>{@link io.lockstep.node.serve.read.ReadGate} delays linearizable reads, and reads that specify a minimum revision,
 * until this node's state is recent enough for them. On a follower, such a read waits in two stages, both of which
 * {@code ReadRounds} manages. It first waits for the leader's commit index, which
 * {@link io.lockstep.node.serve.read.CommitIndexQuery} requests. It then waits until this node has applied that index.
 *
 * <p>For all other reads, {@link io.lockstep.node.serve.read.StalenessBound} provides a proven upper bound on how stale
 * the state is.
 */
@NullMarked
package io.lockstep.node.serve.read;

import org.jspecify.annotations.NullMarked;
