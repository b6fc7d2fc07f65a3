package io.lockstep.node.serve.propose;

import io.lockstep.node.error.KvError;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import java.nio.ByteBuffer;

/**
 * An item in the {@link SendQueue}. It is either one command that this node has proposed, or all the commands that a
 * follower has forwarded in one request.
 */
abstract sealed class Proposal permits PendingCall, ForwardedCommands {
    final int bytes;
    /** The feature level that every member must support to execute these commands. */
    final int featureLevel;

    final long arrivedNanos;
    /** The time at which the caller stops waiting for the result. */
    final long deadlineNanos;

    Proposal(int bytes, int featureLevel, long arrivedNanos, long deadlineNanos) {
        this.bytes = bytes;
        this.featureLevel = featureLevel;
        this.arrivedNanos = arrivedNanos;
        this.deadlineNanos = deadlineNanos;
    }

    /**
     * Whether the proposal goes to the front of the queue. Lease renewals do, because a backlog of writes must not make
     * a lease expire.
     */
    boolean isUrgent() {
        return false;
    }

    /** Whether nobody waits for the proposal any more. */
    boolean hasEnded() {
        return false;
    }

    /** Writes the commands as records of {@code CommandBatch.commands}. */
    abstract void writeTo(ByteBuffer entry);

    /**
     * Starts an attempt with this leader. Returns false if the proposal has already ended, or ends now because it is
     * bound to another term or leader.
     */
    abstract boolean begin(Attempt attempt, RaftLeadership leader);

    /** Prepares the proposal for requeuing after an attempt that certainly failed; false if it must not be resent. */
    abstract boolean returnToQueue(Attempt attempt);

    /** Fails the proposal without sending it. Returns false if it was already accepted and so can't be refused. */
    abstract boolean refuse(KvError why);

    /** Returns whether to drop the proposal from the queue while no leader is known. May refuse the proposal. */
    abstract boolean leavesWithoutLeader();

    /** Whether the caller waits only until the leader has the proposal ({@code ack=accepted}). */
    abstract boolean isAnsweredWhenAccepted();

    /** Acknowledges an {@code ack=accepted} proposal that is still queued here, while this node leads in the term. */
    abstract void acceptInQueue(long term);

    /** Acknowledges an {@code ack=accepted} proposal that the leader has received in this attempt. */
    abstract void accept(Attempt attempt);
}
