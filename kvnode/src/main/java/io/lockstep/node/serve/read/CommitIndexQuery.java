package io.lockstep.node.serve.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.forward.ReadIndexRequest;
import io.lockstep.proto.forward.ReadIndexResponse;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the commit index for a round of linearizable reads (see {@code ReadRounds}). On the leader, it asks a majority
 * to confirm that this member is still the leader. On any other member, it asks the leader for the index, which adds
 * one round trip to the reads.
 */
public final class CommitIndexQuery implements ReadPositionQuery {
    private final Group group;
    private final Duration leaderWait;

    /** The Raft operations needed to find the commit index. Any thread may call them, and none blocks. */
    public interface Group {
        RaftLeadership leadership();

        /** The leader's commit index, once a majority has confirmed that this member leads. */
        CompletableFuture<Long> confirmedIndex();

        /**
         * The leader's commit index, if the asking member's term alone confirms that this member still leads.
         *
         * @param itsTerm the asking member's newest durable term, which it looked up after its reads had arrived
         * @return empty unless this member leads in that term, and the two members form a majority
         */
        OptionalLong confirmedIndex(long memberId, long itsTerm);

        /** The newest term that this member has made durable. */
        long durableTerm();

        /** Calls the {@link CommitIndexQuery#answer} of the leader. */
        CompletableFuture<ByteString> askLeader(long leaderId, ByteString request, Duration timeout);

        /** Passes on to Raft that the leader of {@code term} has committed the log up to {@code index}. */
        void learnCommitted(long term, long index);
    }

    public CommitIndexQuery(Group group, ReadLimits limits) {
        this.group = group;
        this.leaderWait = limits.roundTimeout();
    }

    @Override
    public CompletableFuture<ReadPosition> ask() {
        RaftLeadership known = group.leadership();
        if (known.leaderId() == 0) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        if (known.self()) {
            return group.confirmedIndex().thenApply(index -> new ReadPosition(index, 0));
        }
        ReadIndexRequest request = ReadIndexRequest.newBuilder()
                .setWaitMillis((int) leaderWait.toMillis())
                .setTerm(group.durableTerm())
                .build();
        return group.askLeader(known.leaderId(), request.toByteString(), leaderWait)
                .thenApply(this::learn);
    }

    private ReadPosition learn(ByteString response) {
        try {
            ReadIndexResponse found = ReadIndexResponse.parseFrom(response);
            if (found.getTerm() != 0) {
                group.learnCommitted(found.getTerm(), found.getIndex());
            }
            return new ReadPosition(found.getIndex(), 0);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Answers another member's request for the commit index. The response is immediate if that member's term alone
     * confirms that this node leads. Otherwise the request joins this node's next read round, which ends once this node
     * has applied the index.
     */
    public CompletableFuture<ByteString> answer(ReadGate reads, long memberId, ByteString payload) {
        RaftLeadership known = group.leadership();
        if (!known.self()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.LEADER_CHANGED));
        }
        try {
            ReadIndexRequest request = ReadIndexRequest.parseFrom(payload);
            OptionalLong confirmed = group.confirmedIndex(memberId, request.getTerm());
            CompletableFuture<Long> found = confirmed.isPresent()
                    ? CompletableFuture.completedFuture(confirmed.getAsLong())
                    : reads.awaitCluster(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getWaitMillis()));
            return found.thenApply(index -> ReadIndexResponse.newBuilder()
                    .setIndex(index)
                    // Omit the term if leadership has changed: the entry at this index may then be a different one.
                    .setTerm(group.leadership().equals(known) ? known.term() : 0)
                    .build()
                    .toByteString());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
