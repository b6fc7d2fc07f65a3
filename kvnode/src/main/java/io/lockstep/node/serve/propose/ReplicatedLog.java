package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.ProposalListener;
import io.lockstep.node.raft.RaftLeadership;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The operations that the write path needs from the Raft group. */
public interface ReplicatedLog {
    /** The leader as this node knows it. Must be cheap, because it is called before every batch. */
    RaftLeadership leadership();

    /**
     * Appends an entry if this node leads in exactly the expected term. Neither blocks nor throws. The outcome is
     * reported by a thread of the log, which must not be blocked, or by the calling thread before this returns.
     */
    void propose(ByteBuffer entry, long expectedTerm, ProposalListener outcome);

    /**
     * Calls the {@link Proposer#onForwarded} of another member.
     *
     * @return fails with {@link KvException.Failed} if the request was not sent, with {@link KvException.Unknown} if
     *     the response was lost
     */
    CompletableFuture<ByteString> forward(long memberId, ByteString payload, Duration timeout);

    /** Calls the {@link Proposer#onOutcomeQuery} of another member. Fails as {@link #forward} does. */
    CompletableFuture<ByteString> queryOutcome(long memberId, ByteString payload, Duration timeout);

    /** The number of unapplied entries in this node's log. Must be cheap, because it is called for every write. */
    long applyLag();

    /** Whether the apply thread is working on a long command, and is not just waiting for a disk. */
    boolean isInLongCommand();

    /** Whether commits wait for the CPU time of some member. Must be cheap. */
    boolean isShortOfCpu();

    /** The time that entries and commands are stamped with. */
    long wallMillis();
}
