package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.peer.Committed;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class CommitIndexNotifierTest {
    private static final GroupMembers MEMBERS = new GroupMembers(List.of(member(1), member(2), member(3)), Set.of());

    private final Messages messages = new Messages();
    /** Of this member's log. */
    private long lastIndex;

    private final List<Long> told = new ArrayList<>();
    private final List<Long> learned = new ArrayList<>();
    private RaftLeadership leadership = new RaftLeadership(1, 5, true);
    private final CommitIndexNotifier news =
            new CommitIndexNotifier(messages, () -> leadership, () -> MEMBERS, told::add, (term, index) -> {
                if (index > lastIndex) {
                    return false;
                }
                learned.add(index);
                return true;
            });

    private static PeerMember member(long id) {
        return new PeerMember(id, new PeerAddress("127.0.0.1", (int) id, 0));
    }

    private record Message(long to, long index) {}

    private static final class Messages implements PeerMessenger {
        private final List<Message> sent = new ArrayList<>();

        @Override
        public CompletableFuture<ByteString> call(long memberId, String kind, ByteString payload, Duration timeout) {
            throw new AssertionError("a notice waits for no response");
        }

        @Override
        public void notify(long memberId, String kind, ByteString payload) {
            try {
                sent.add(new Message(memberId, Committed.parseFrom(payload).getIndex()));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        }

        List<Long> to(long memberId) {
            return sent.stream()
                    .filter(message -> message.to == memberId)
                    .map(Message::index)
                    .toList();
        }

        @Override
        public void handle(String kind, Handler handler) {}

        @Override
        public Executor currentEventLoop() {
            return Runnable::run;
        }
    }

    private static ByteString payload(long term, long index) {
        return Committed.newBuilder().setTerm(term).setIndex(index).build().toByteString();
    }

    @Test
    void committed_isSentToTheOtherMembers() {
        news.committed(5, 7);
        news.committed(5, 8);
        assertThat(told).containsExactly(7L, 8L);
        assertThat(messages.to(1)).as("itself").isEmpty();
        assertThat(messages.to(2)).containsExactly(7L, 8L);
        assertThat(messages.to(3)).containsExactly(7L, 8L);
    }

    @Test
    void committed_notTheLeaderOfThatTerm_saysNothing() {
        news.committed(4, 7);
        leadership = new RaftLeadership(2, 5, false);
        news.committed(5, 8);
        assertThat(messages.sent).isEmpty();
    }

    @Test
    void hear_entryStillUnderWay_isLearnedOnceItIsHere() {
        news.onNotification(payload(5, 7));
        assertThat(learned).isEmpty();
        lastIndex = 7;
        news.onEntriesAppended();
        news.onEntriesAppended();
        assertThat(learned).containsExactly(7L);
    }
}
