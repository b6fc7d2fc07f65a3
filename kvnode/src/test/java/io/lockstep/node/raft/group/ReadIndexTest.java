package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.peer.Term;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Member 1 leads in term 5, where the log is committed up to 70. */
final class ReadIndexTest {
    private static final GroupMembers MEMBERS = new GroupMembers(
            LongStream.rangeClosed(1, 6).mapToObj(ReadIndexTest::member).toList(), Set.of());

    private final Map<Long, CompletableFuture<ByteString>> asked = new HashMap<>();
    private final List<String> heard = new ArrayList<>();
    private Set<PeerAddress> voters = addresses(1, 2, 3);
    private RaftLeadership leadership = new RaftLeadership(1, 5, true);
    private long ownTerm = 5;
    private long committed = 70;

    private final ReadIndex readIndex = new ReadIndex(
            new Messages(), () -> leadership, () -> MEMBERS, () -> ownTerm, () -> committed, Duration.ofSeconds(1));

    private static PeerMember member(long id) {
        return new PeerMember(id, new PeerAddress("127.0.0.1", (int) id, 0));
    }

    private static Set<PeerAddress> addresses(long... ids) {
        return LongStream.of(ids).mapToObj(id -> member(id).address()).collect(Collectors.toSet());
    }

    private final class Messages implements PeerMessenger {
        @Override
        public void notify(long memberId, String kind, ByteString payload) {
            throw new AssertionError("a question needs its response");
        }

        @Override
        public CompletableFuture<ByteString> call(long memberId, String kind, ByteString payload, Duration timeout) {
            return asked.computeIfAbsent(memberId, id -> new CompletableFuture<>());
        }

        @Override
        public void handle(String kind, Handler handler) {}

        @Override
        public Executor currentEventLoop() {
            return null;
        }
    }

    private void ask() {
        readIndex
                .ask(voters)
                .whenComplete((index, failure) -> heard.add(
                        failure instanceof KvException why ? why.error().name() : "ready " + index));
    }

    private void tells(long memberId, long term) {
        asked.get(memberId).complete(Term.newBuilder().setTerm(term).build().toByteString());
    }

    private void isSilent(long memberId) {
        asked.get(memberId).completeExceptionally(new KvException.Unknown(KvError.TIMEOUT));
    }

    @Test
    void ask_aMajorityKnowsOfNoNewerTerm_isReadyOnceWithWhatWasCommittedThen() {
        ask();
        committed = 80;
        assertThat(heard).isEmpty();
        tells(2, 5);
        tells(3, 5);
        assertThat(heard).containsExactly("ready 70");
    }

    @Test
    void ask_oneKnowsOfANewerTerm_waitsForTheOther() {
        ask();
        tells(2, 6);
        assertThat(heard).isEmpty();
        tells(3, 5);
        assertThat(heard).containsExactly("ready 70");
    }

    @Test
    void ask_noMajorityIsLeft_fails() {
        ask();
        isSilent(2);
        assertThat(heard).isEmpty();
        tells(3, 6);
        assertThat(heard).containsExactly("LEADER_CHANGED");
    }

    @Test
    void ask_aMajorityAfterItHasFailed_isNotHeardOfAgain() {
        voters = addresses(1, 2, 3, 4);
        ask();
        isSilent(2);
        tells(3, 5);
        isSilent(4);
        assertThat(heard).containsExactly("TIMEOUT");
    }

    @Test
    void ask_thisMemberHasVotedForAnotherMeanwhile_fails() {
        ask();
        ownTerm = 6;
        tells(2, 5);
        assertThat(heard).containsExactly("LEADER_CHANGED");
    }

    @Test
    void ask_fiveVote_needsTwoNextToItself() {
        voters = addresses(1, 2, 3, 4, 5);
        ask();
        assertThat(asked.keySet()).as("a learner has no word").containsExactlyInAnyOrder(2L, 3L, 4L, 5L);
        tells(2, 5);
        isSilent(3);
        isSilent(4);
        assertThat(heard).isEmpty();
        tells(5, 5);
        assertThat(heard).containsExactly("ready 70");
    }

    @Test
    void ask_votesAlone_isReadyAtOnce() {
        voters = addresses(1);
        ask();
        assertThat(heard).containsExactly("ready 70");
    }

    @Test
    void ask_votesNoMore_doesNotCountItself() {
        voters = addresses(2, 3);
        ask();
        tells(2, 5);
        assertThat(heard).isEmpty();
        tells(3, 5);
        assertThat(heard).containsExactly("ready 70");
    }

    @Test
    void ask_doesNotLead_fails() {
        leadership = new RaftLeadership(2, 5, false);
        ask();
        assertThat(heard).containsExactly("NO_LEADER");
        assertThat(asked).isEmpty();
    }

    @Test
    void confirmedBy_followerOfThisTerm_needsNobodyElse() {
        assertThat(readIndex.confirmedBy(2, 5, voters)).hasValue(70);
        assertThat(asked).isEmpty();
    }

    @Test
    void confirmedBy_whoCannotVouch_isEmpty() {
        assertThat(readIndex.confirmedBy(2, 4, voters)).as("an older term").isEmpty();
        assertThat(readIndex.confirmedBy(2, 6, voters)).as("a newer term").isEmpty();
        assertThat(readIndex.confirmedBy(6, 5, voters)).as("a learner").isEmpty();
        ownTerm = 6;
        assertThat(readIndex.confirmedBy(2, 5, voters))
                .as("this member has voted for another")
                .isEmpty();
    }

    @Test
    void confirmedBy_fiveVote_isNotEnough() {
        voters = addresses(1, 2, 3, 4, 5);
        assertThat(readIndex.confirmedBy(2, 5, voters)).isEmpty();
    }

    @Test
    void confirmedBy_doesNotLead_isEmpty() {
        leadership = new RaftLeadership(1, 5, false);
        assertThat(readIndex.confirmedBy(2, 5, voters)).isEmpty();
        leadership = new RaftLeadership(1, 5, true);
        voters = Set.of();
        assertThat(readIndex.confirmedBy(2, 5, voters)).isEmpty();
    }
}
