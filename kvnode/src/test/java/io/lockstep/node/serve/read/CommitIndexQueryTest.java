package io.lockstep.node.serve.read;

import static io.lockstep.node.serve.read.SimulatedReads.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.forward.ReadIndexRequest;
import io.lockstep.proto.forward.ReadIndexResponse;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Members that ask each other without a network. */
class CommitIndexQueryTest {
    private static final ReadLimits LIMITS = ReadLimits.of(Duration.ofSeconds(1));

    private final Map<Long, Member> members = new TreeMap<>();
    private final Member leader = new Member(1);
    private final Member follower = new Member(2);

    private final class Member implements CommitIndexQuery.Group {
        final long id;
        final CommitIndexQuery question = new CommitIndexQuery(this, LIMITS);
        final ReadGate reads = new ReadGate(
                new ReadGate.Questions(question, CompletableFuture::new),
                () -> Runnable::run,
                LIMITS,
                new StalenessBound(0.01));
        RaftLeadership known;
        long durableTerm = 5;
        /** Whether the word of one other member makes a majority. */
        boolean isOneEnough = true;

        long committedIndex = 10;
        int majorityAsked;
        String learned = "";

        Member(long id) {
            this.id = id;
            this.known = new RaftLeadership(1, 5, id == 1);
            members.put(id, this);
        }

        @Override
        public RaftLeadership leadership() {
            return known;
        }

        @Override
        public CompletableFuture<Long> confirmedIndex() {
            majorityAsked++;
            return CompletableFuture.completedFuture(committedIndex);
        }

        @Override
        public OptionalLong confirmedIndex(long memberId, long itsTerm) {
            return isOneEnough && itsTerm == known.term() ? OptionalLong.of(committedIndex) : OptionalLong.empty();
        }

        @Override
        public long durableTerm() {
            return durableTerm;
        }

        @Override
        public CompletableFuture<ByteString> askLeader(long leaderId, ByteString request, Duration timeout) {
            Member asked = members.get(leaderId);
            return asked.question.answer(asked.reads, id, request);
        }

        @Override
        public void learnCommitted(long term, long index) {
            learned += term + ":" + index + " ";
        }
    }

    @Test
    void ask_onTheLeader_hasAMajorityConfirmIt() {
        assertThat(leader.question.ask()).isCompletedWithValue(new ReadPosition(10, 0));
        assertThat(leader.majorityAsked).isEqualTo(1);
    }

    @Test
    void ask_onAFollower_isConfirmedByItsOwnTerm() {
        assertThat(follower.question.ask()).isCompletedWithValue(new ReadPosition(10, 0));
        assertThat(leader.majorityAsked).isZero();
        assertThat(follower.learned).isEqualTo("5:10 ");
    }

    @Test
    void ask_onAFollowerThatIsNoMajorityWithTheLeader_sharesARoundOfTheLeader() {
        leader.isOneEnough = false;
        CompletableFuture<ReadPosition> response = follower.question.ask();
        assertThat(response).as("the leader has not applied it yet").isNotDone();
        leader.reads.onPublished(new ReadPosition(10, 1));
        assertThat(response).isCompletedWithValue(new ReadPosition(10, 0));
        assertThat(leader.majorityAsked).isEqualTo(1);
    }

    @Test
    void ask_nobodyLeads_fails() {
        follower.known = new RaftLeadership(0, 5, false);
        assertThat(refusal(follower.question.ask())).isEqualTo(KvError.NO_LEADER);
    }

    @Test
    void answer_doesNotLead_fails() {
        leader.known = new RaftLeadership(2, 6, false);
        assertThat(refusal(follower.question.ask())).isEqualTo(KvError.LEADER_CHANGED);
    }

    /** In another term the entry at this index may be another one: the follower must not take its own for committed. */
    @Test
    void answer_leaderIsLostMeanwhile_namesNoTerm() throws Exception {
        leader.isOneEnough = false;
        ByteString request =
                ReadIndexRequest.newBuilder().setWaitMillis(1_000).build().toByteString();
        CompletableFuture<ByteString> response = leader.question.answer(leader.reads, 2, request);
        leader.known = new RaftLeadership(2, 6, false);
        leader.reads.onPublished(new ReadPosition(10, 1));
        assertThat(response).isCompleted();
        assertThat(ReadIndexResponse.parseFrom(response.join()))
                .isEqualTo(ReadIndexResponse.newBuilder().setIndex(10).build());
    }

    @Test
    void read_throughAFollowerThatLags_waitsForTheLeadersIndex() {
        follower.reads.onPublished(new ReadPosition(8, 1));
        CompletableFuture<Long> read =
                follower.reads.await(System.nanoTime() + Duration.ofSeconds(7).toNanos());
        follower.reads.onPublished(new ReadPosition(9, 1));
        assertThat(read).isNotDone();
        follower.reads.onPublished(new ReadPosition(10, 1));
        assertThat(read).isCompletedWithValue(10L);
    }

    @Test
    void appliedIndex_isAnsweredWhenReachedOrWhenTheWaitIsOver() {
        follower.reads.onPublished(new ReadPosition(8, 1));
        CompletableFuture<ByteString> nine =
                AppliedIndexRpc.answer(follower.reads, AppliedIndexRpc.request(9, Duration.ofSeconds(1)));
        CompletableFuture<ByteString> twenty =
                AppliedIndexRpc.answer(follower.reads, AppliedIndexRpc.request(20, Duration.ofSeconds(1)));
        assertThat(nine).isNotDone();
        follower.reads.onPublished(new ReadPosition(10, 1));
        assertThat(nine).isCompleted();
        assertThat(AppliedIndexRpc.parseResponse(nine.join())).isEqualTo(10);
        assertThat(twenty).isNotDone();
        follower.reads.onTick(System.nanoTime() + Duration.ofSeconds(2).toNanos(), true);
        assertThat(twenty).isCompleted();
        assertThat(AppliedIndexRpc.parseResponse(twenty.join())).isEqualTo(10);
    }
}
