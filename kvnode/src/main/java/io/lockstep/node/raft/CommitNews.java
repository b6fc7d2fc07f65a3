package io.lockstep.node.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.proto.peer.Committed;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's commit index to the other members as soon as it advances.
 *
 * <p><b>Problem.</b> By itself, a follower learns that an entry is committed from the next entry, and only after it has
 * synchronised that one to disk, or from the next heartbeat. At low load, this is most of the time until a write can be
 * read there.
 *
 * <p><b>Rule.</b> One message at a time is in flight to each member. Entries that are committed meanwhile go into the
 * next one, so a slow member costs nothing. A lost message is not sent again, because entries and heartbeats carry the
 * commit index too.
 *
 * <p><b>Why it is safe.</b> The message names the leader's term, and JRaft handles it like a heartbeat of that term:
 * {@link SelfRequests#learnCommitted}. So an old message can't commit anything.
 */
final class CommitNews {
    static final String KIND = "committed";

    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final PeerMessenger messenger;
    private final Supplier<RaftLeadership> leadership;
    private final Supplier<GroupMembers> members;
    private final LongConsumer announced;
    private final Log log;

    /** Apply thread only. */
    private final Map<Long, Follower> followers = new HashMap<>();

    /**
     * The newest commit notice that the log has not accepted yet. Written by event loops and by the threads that
     * receive entries.
     */
    private final AtomicReference<@Nullable Committed> heard = new AtomicReference<>();

    /** This member's log. */
    interface Log {
        /** Marks an entry as committed. Returns false if that is not possible yet: retry when more entries arrive. */
        boolean learnCommitted(long term, long index);
    }

    /** @param announced receives each commit index before it is sent to the other members */
    CommitNews(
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
        Committed news = Committed.newBuilder().setTerm(term).setIndex(index).build();
        for (PeerMember member : members.get().members()) {
            if (member.memberId() != known.leaderId()) {
                followers.computeIfAbsent(member.memberId(), Follower::new).send(news);
            }
        }
    }

    /** Handles a commit notice from the leader. Called by an event loop of the peer port. */
    CompletableFuture<ByteString> hear(ByteString payload) {
        try {
            hear(Committed.parseFrom(payload));
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.completedFuture(ByteString.EMPTY);
    }

    /** Handles a commit index that the leader sent in another kind of message. */
    void hear(long term, long index) {
        hear(Committed.newBuilder().setTerm(term).setIndex(index).build());
    }

    private void hear(Committed news) {
        heard.accumulateAndGet(news, (old, other) -> old != null && old.getIndex() > other.getIndex() ? old : other);
        entriesCame();
    }

    /** Retries the pending commit notice, because the log may hold its entry by now. */
    void entriesCame() {
        Committed news = heard.get();
        if (news != null && log.learnCommitted(news.getTerm(), news.getIndex())) {
            heard.compareAndSet(news, null);
        }
    }

    /**
     * Sends commit notices to one member. The apply thread sends the first, and an event loop sends the next after each
     * response.
     */
    private final class Follower {
        private final long memberId;
        /** Guarded by this. */
        private boolean isInFlight;

        /** Guarded by this. */
        private @Nullable Committed next;

        Follower(long memberId) {
            this.memberId = memberId;
        }

        void send(Committed news) {
            synchronized (this) {
                next = news;
                if (isInFlight) {
                    return;
                }
                isInFlight = true;
            }
            sendNext();
        }

        private void sendNext() {
            Committed news;
            synchronized (this) {
                news = next;
                next = null;
                isInFlight = news != null;
            }
            if (news != null) {
                var unused = messenger
                        .call(memberId, KIND, news.toByteString(), PATIENCE)
                        .whenComplete((answer, failure) -> sendNext());
            }
        }
    }
}
