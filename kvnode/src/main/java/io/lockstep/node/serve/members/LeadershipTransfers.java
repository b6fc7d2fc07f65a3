package io.lockstep.node.serve.members;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.group.RaftGroup;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Handles requests to transfer leadership. A request is answered once its target member has become the leader, or once
 * the transfer has failed or timed out.
 */
public final class LeadershipTransfers {
    private static final int MAX_WAITING = 64;

    private static final class Move {
        final long target;
        final long term;
        final long deadlineNanos;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        /** Whether this member has been seen to stop leading. Clock thread only. */
        boolean hasBegun;

        Move(long target, long term, long deadlineNanos) {
            this.target = target;
            this.term = term;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final RaftGroup group;
    /** Transfers in progress. Guarded by itself: callers add them, and the clock thread ends them. */
    private final List<Move> waiting = new ArrayList<>();

    public LeadershipTransfers(RaftGroup group) {
        this.group = group;
    }

    public CompletableFuture<Void> move(long target, long deadlineNanos) {
        if (!group.leadership().self()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NOT_LEADER));
        }
        if (group.leadership().leaderId() == target) {
            group.latencies().pinLeader(target);
            return CompletableFuture.completedFuture(null);
        }
        Move move = new Move(target, group.leadership().term(), deadlineNanos);
        return group.transfers()
                .transferForOperator(target)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(badTarget(failure)))
                .thenRun(() -> group.latencies().pinLeader(target))
                .thenCompose(accepted -> await(move));
    }

    private static Throwable badTarget(Throwable failure) {
        Throwable cause = KvException.causeOf(failure);
        return cause instanceof KvException known && known.error() == KvError.MEMBER_NOT_FOUND
                ? new KvException.Rejected(KvError.BAD_LEADER_TRANSFEREE)
                : failure;
    }

    private CompletableFuture<Void> await(Move move) {
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                return CompletableFuture.failedFuture(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
            }
            waiting.add(move);
        }
        return move.done;
    }

    /** Ends the transfers that have succeeded, failed or timed out. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        List<Move> over = new ArrayList<>();
        // The old leader's own view waits until its disk has the new term, and a bad disk is a usual reason for a move.
        RaftLeadership now = group.membership().isLockedByDisk() ? group.heardLeadership() : group.leadership();
        long leader = now.leaderId();
        synchronized (waiting) {
            for (Iterator<Move> each = waiting.iterator(); each.hasNext(); ) {
                Move move = each.next();
                boolean isGivenUp = move.hasBegun && now.self() && now.term() == move.term;
                move.hasBegun |= !now.self();
                if (move.target == leader || isGivenUp || nowNanos - move.deadlineNanos >= 0) {
                    over.add(move);
                    each.remove();
                }
            }
        }
        for (Move move : over) {
            if (move.target == leader) {
                move.done.complete(null);
            } else {
                move.done.completeExceptionally(new KvException.Unknown(KvError.TIMEOUT));
            }
        }
    }
}
