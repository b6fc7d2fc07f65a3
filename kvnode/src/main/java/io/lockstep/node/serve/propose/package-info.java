/**
 * The write path up to the log: {@link io.lockstep.node.serve.propose.Proposer} admits commands and keeps the calls that wait
 * for their results, {@link io.lockstep.node.serve.propose.SendQueue} packs them into entries, and
 * {@link io.lockstep.node.serve.propose.ProposalSender} hands these to this node's log or to the leader. Any thread may propose; one
 * event loop of the peer port sends.
 */
@NullMarked
package io.lockstep.node.serve.propose;

import org.jspecify.annotations.NullMarked;
