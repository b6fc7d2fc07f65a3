/**
 * Implements the write path up to the Raft log. A command passes through these classes:
 *
 * <ol>
 *   <li>{@link io.lockstep.node.serve.propose.Proposer} admits the command, and tracks the call until its result
 *       arrives.
 *   <li>{@link io.lockstep.node.serve.propose.SendQueue} packs commands into log entries.
 *   <li>{@link io.lockstep.node.serve.propose.ProposalSender} appends the entries to the log if this node is the
 *       leader, and otherwise forwards them to the leader.
 * </ol>
 *
 * <p>Any thread may propose a command. All commands are sent by one event loop of the peer port.
 */
@NullMarked
package io.lockstep.node.serve.propose;

import org.jspecify.annotations.NullMarked;
