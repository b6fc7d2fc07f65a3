package io.lockstep.node.raft.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.peer.Term;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Determines the commit index for linearizable reads (Raft thesis, section 6.4).
 *
 * <p><b>Problem.</b> The leader knows what is committed, but a leader that was replaced without knowing it doesn't know
 * the newest writes. So a majority must confirm that it still leads.
 *
 * <p><b>Rule.</b> The leader notes the newest committed entry. Then it asks the voters for their terms. A voter that is
 * still in the leader's term confirms the leader, and the index is valid once a majority has done so.
 *
 * <p><b>Why it is safe.</b> A newer leader needs the votes of a majority first, and a voter makes the new term durable
 * before its vote counts. Two majorities share a member. So if a majority is still in the old term after the read has
 * begun, no newer leader had committed anything before that.
 *
 * <p>It does not matter how the leader learns a voter's term. A follower that asks for the index sends its own term
 * along, and where two members are a majority, the leader asks nobody else. JRaft makes the same check with heartbeats,
 * which wait for its locks and wake several of its threads on both sides.
 */
final class ReadIndex {
    static final String KIND = "term";

    private final PeerMessenger messenger;
    private final Supplier<RaftLeadership> leadership;
    private final Supplier<GroupMembers> members;
    private final LongSupplier term;
    private final LongSupplier committed;
    private final Duration timeout;

    /**
     * @param term the newest term that this member has made durable
     * @param committed the newest entry that any member can have applied while this one leads
     */
    ReadIndex(
            PeerMessenger messenger,
            Supplier<RaftLeadership> leadership,
            Supplier<GroupMembers> members,
            LongSupplier term,
            LongSupplier committed,
            Duration timeout) {
        this.messenger = messenger;
        this.leadership = leadership;
        this.members = members;
        this.term = term;
        this.committed = committed;
        this.timeout = timeout;
    }

    /** Answers another member that asks for this one's term. */
    CompletableFuture<ByteString> answerTerm() {
        return CompletableFuture.completedFuture(
                Term.newBuilder().setTerm(term.getAsLong()).build().toByteString());
    }

    /**
     * Asks a majority of the voters to confirm that this member leads.
     *
     * @param voters the voters of the newest configuration in the log, committed or not; empty if this member does not
     *     lead
     * @return see {@link RaftGroup#readIndex}
     */
    CompletableFuture<Long> ask(Set<PeerAddress> voters) {
        RaftLeadership known = leadership.get();
        long index = committed.getAsLong();
        if (!known.self() || voters.isEmpty()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        Round round = new Round(known.term(), index, voters.size());
        for (PeerAddress voter : voters) {
            long memberId = members.get().members().stream()
                    .filter(member -> member.address().equals(voter))
                    .mapToLong(PeerMember::memberId)
                    .findAny()
                    .orElse(0);
            if (memberId == known.leaderId()) {
                round.answered(known.term());
            } else {
                messenger
                        .call(memberId, KIND, ByteString.EMPTY, timeout)
                        .whenComplete((answer, failure) -> round.answered(failure == null ? termIn(answer) : 0));
            }
        }
        return round.end;
    }

    /**
     * Confirms this leader by the term of one other member, which must have read its term after its reads began.
     *
     * @return the read index; empty unless this member leads in that term and the two members form a majority
     */
    OptionalLong confirmedBy(long memberId, long itsTerm, Set<PeerAddress> voters) {
        RaftLeadership known = leadership.get();
        if (!known.self() || itsTerm != known.term()) {
            return OptionalLong.empty();
        }
        long index = committed.getAsLong();
        long confirmed = members.get().members().stream()
                .filter(member -> member.memberId() == memberId || member.memberId() == known.leaderId())
                .filter(member -> voters.contains(member.address()))
                .count();
        return confirmed > voters.size() / 2 && isStill(known.term()) ? OptionalLong.of(index) : OptionalLong.empty();
    }

    /** Whether this member is still in the given term. Check it last: it may just have voted for another leader. */
    private boolean isStill(long ledTerm) {
        return term.getAsLong() == ledTerm;
    }

    private static long termIn(ByteString answer) {
        try {
            return Term.parseFrom(answer).getTerm();
        } catch (InvalidProtocolBufferException e) {
            return 0;
        }
    }

    /** One round of asking all voters for their terms. Their responses arrive on several event loops. */
    private final class Round {
        private final long ledTerm;
        private final long index;
        /** How many more confirmations the round needs. */
        private final AtomicInteger lacking;

        /** How many more voters may fail to confirm without failing the round. */
        private final AtomicInteger spare;

        private final CompletableFuture<Long> end = new CompletableFuture<>();

        Round(long ledTerm, long index, int voters) {
            this.ledTerm = ledTerm;
            this.index = index;
            int majority = voters / 2 + 1;
            lacking = new AtomicInteger(majority);
            spare = new AtomicInteger(voters - majority);
        }

        /** @param itsTerm the voter's term; 0 if the voter did not answer */
        void answered(long itsTerm) {
            if (itsTerm != ledTerm) {
                if (spare.getAndDecrement() == 0) {
                    fail(itsTerm > ledTerm ? KvError.LEADER_CHANGED : KvError.TIMEOUT);
                }
            } else if (lacking.decrementAndGet() == 0) {
                if (isStill(ledTerm)) {
                    end.complete(index);
                } else {
                    fail(KvError.LEADER_CHANGED);
                }
            }
        }

        private void fail(KvError why) {
            end.completeExceptionally(new KvException.Failed(why));
        }
    }
}
