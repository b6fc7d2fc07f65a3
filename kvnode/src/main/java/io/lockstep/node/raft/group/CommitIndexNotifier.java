package io.lockstep.node.raft.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.peer.Committed;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's commit index to the other members as soon as the index advances.
 *
 * <p><b>Problem.</b> Without these notifications, a follower learns that an entry is committed only from the next
 * heartbeat, or after it has received the next entry and synced it to disk. At low load, this wait accounts for most of
 * the time until a write can be read on the follower.
 *
 * <p><b>Rule.</b> A notification gets no response, and the leader drops it if the receiver reads too slowly. A lost
 * notification is not resent, because entries and heartbeats carry the commit index too.
 *
 * <p><b>Why it is safe.</b> A notification contains the leader's term, and the receiver passes it to JRaft as a
 * heartbeat of that term (see {@code SelfAddressedRaftRequests.learnCommitted}). An outdated notification therefore
 * can't commit anything.
 */
final class CommitIndexNotifier {
    static final String KIND = "committed";

    private final PeerMessenger messenger;
    private final Supplier<RaftLeadership> leadership;
    private final Supplier<GroupMembers> members;
    private final LongConsumer announced;
    private final Log log;

    /**
     * The newest notification that the log has not accepted yet. Written by event loops and by the threads that receive
     * entries.
     */
    private final AtomicReference<@Nullable Committed> pending = new AtomicReference<>();

    /** This member's log. */
    interface Log {
        /** Marks an entry as committed. Returns false if that is not possible yet: retry when more entries arrive. */
        boolean learnCommitted(long term, long index);
    }

    /** @param announced receives each commit index before it is sent to the other members */
    CommitIndexNotifier(
            PeerMessenger messenger,
            Supplier<RaftLeadership> leadership,
            Supplier<GroupMembers> members,
            LongConsumer announced,
            Log log) {
        this.messenger = messenger;
        this.leadership = leadership;
        this.members = members;
        this.announced = announced;
        this.log = log;
    }

    /**
     * If this member leads in the given term, notifies the others that the log is committed up to the index. Called by
     * the apply thread.
     */
    void committed(long term, long index) {
        RaftLeadership known = leadership.get();
        if (!known.self() || known.term() != term) {
            return;
        }
        announced.accept(index);
        ByteString notification =
                Committed.newBuilder().setTerm(term).setIndex(index).build().toByteString();
        for (PeerMember member : members.get().members()) {
            if (member.memberId() != known.leaderId()) {
                messenger.notify(member.memberId(), KIND, notification);
            }
        }
    }

    /** Handles a notification from the leader. Called by an event loop of the peer port. */
    CompletableFuture<ByteString> onNotification(ByteString payload) {
        try {
            onNotification(Committed.parseFrom(payload));
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.completedFuture(ByteString.EMPTY);
    }

    /** Handles a commit index that the leader sent in another kind of message. */
    void onNotification(long term, long index) {
        onNotification(Committed.newBuilder().setTerm(term).setIndex(index).build());
    }

    private void onNotification(Committed notification) {
        pending.accumulateAndGet(
                notification, (old, other) -> old != null && old.getIndex() > other.getIndex() ? old : other);
        onEntriesAppended();
    }

    /** Retries the pending notification, because the log may hold its entry by now. */
    void onEntriesAppended() {
        Committed notification = pending.get();
        if (notification != null && log.learnCommitted(notification.getTerm(), notification.getIndex())) {
            pending.compareAndSet(notification, null);
        }
    }
}
