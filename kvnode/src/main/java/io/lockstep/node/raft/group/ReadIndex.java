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
 * Determines the commit index that a linearizable read must wait for (Raft thesis, section 6.4).
 *
 * <p><b>Problem.</b> The leader knows which entries are committed. But a leader may have been replaced without
 * noticing, and then it doesn't know the newest writes. A majority must therefore confirm that it is still the leader.
 *
 * <p><b>Rule.</b> The leader notes the index of the newest committed entry, and then asks the voters for their terms. A
 * voter confirms the leader if it is still in the leader's term. The noted index is valid once a majority has confirmed
 * the leader.
 *
 * <p><b>Why it is safe.</b> A newer leader first needs the votes of a majority, and each voter makes the new term
 * durable before its vote counts. Any two majorities have a member in common. So if a majority is still in the old term
 * after the read has begun, no newer leader can have committed anything before the read began.
 *
 * <p>It does not matter how the leader learns a voter's term. A follower that asks for the read index includes its own
 * term in the request. If the leader and that follower already form a majority, the leader asks no other voter.
 *
 * <p>JRaft can make the same check with heartbeats. This class exists because those heartbeats wait for JRaft's locks,
 * and wake several of its threads on both the leader and the followers.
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
    CompletableFuture<ByteString> responseTerm() {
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
                        .whenComplete((response, failure) -> round.answered(failure == null ? termIn(response) : 0));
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

    private static long termIn(ByteString response) {
        try {
            return Term.parseFrom(response).getTerm();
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
