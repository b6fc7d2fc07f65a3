package io.lockstep.node.serve.members;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.log.MemberRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Tells the client port what it must know of the other members before a membership change, and when the change is
 * complete. Any thread may call, and no method blocks.
 */
public class MembershipChanges {
    private static final String READY = "learner-ready";
    private static final ByteString YES = ByteString.copyFrom(new byte[] {1});
    private static final ByteString NO = ByteString.copyFrom(new byte[] {0});

    private static final String UNFINISHED =
            "the change is committed, but not complete: wait until the metric lockstep_members_changing is 0";

    /** @param hasPeerCertificate whether this node has a certificate for the peer port */
    public record Setup(int maxLearners, boolean hasPeerCertificate) {}

    private record Wait(long memberId, long deadlineNanos, CompletableFuture<Void> done) {}

    private final LocalMember member;
    private final Setup setup;
    private final Supplier<MemberHeaps> heaps;
    private final MemberListRelay relay;
    private final SecureRandom random = new SecureRandom();
    /**
     * Calls that wait for a member change. Callers add them, and the clock thread removes them. There are at most two for
     * each member, because a member is promoted and removed only once.
     */
    private final Queue<Wait> waiting = new ConcurrentLinkedQueue<>();

    public MembershipChanges(LocalMember member, Setup setup, Supplier<MemberHeaps> heaps, MemberListRelay relay) {
        this.member = member;
        this.setup = setup;
        this.heaps = heaps;
        this.relay = relay;
    }

    /** Starts to respond to the other members. */
    public void start() {
        member.messenger().handle(READY, (from, payload) -> answerReady(payload));
        member.messenger().handle(PeerMessenger.MEMBER_LIST, relay::respond);
    }

    public Setup setup() {
        return setup;
    }

    /**
     * Returns the relay while the member list lacks this node's address. Only the sole voter can lead at such an address.
     * Like a cluster of one, it needs nobody else to serve.
     */
    public Optional<MemberListRelay> relayIfUnlisted() {
        return member.group().membership().isUnlisted() && !member.leads() ? Optional.of(relay) : Optional.empty();
    }

    /** Whether this node can reach the member over Raft's connections now. */
    public boolean reaches(long memberId) {
        return member.group().membership().reaches(memberId);
    }

    /** Fails with LEARNER_NOT_READY if the leader reports that the learner lags. Succeeds if there is no such learner. */
    public CompletableFuture<Void> requireReady(long learnerId, long deadlineNanos) {
        RaftLeadership leadership = member.leadership();
        if (leadership.self()) {
            return verdict(isReady(learnerId));
        }
        if (!leadership.isKnown()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        ByteString question = ByteString.copyFrom(Longs.toByteArray(learnerId));
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return member.messenger()
                .call(leadership.leaderId(), READY, question, left)
                .thenCompose(response -> verdict(response.equals(YES)));
    }

    private static CompletableFuture<Void> verdict(boolean ready) {
        return ready
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new KvException.Rejected(KvError.LEARNER_NOT_READY));
    }

    private CompletableFuture<ByteString> answerReady(ByteString question) {
        if (question.size() != Long.BYTES) {
            return CompletableFuture.failedFuture(new KvException.Rejected(KvError.MEMBER_NOT_FOUND));
        }
        if (!member.leads()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.LEADER_CHANGED));
        }
        boolean ready = isReady(question.asReadOnlyByteBuffer().getLong());
        return CompletableFuture.completedFuture(ready ? YES : NO);
    }

    /** Whether the learner has caught up. Also true for a non-learner, whose promotion is rejected when applied. */
    private boolean isReady(long learnerId) {
        return member.members().stream().noneMatch(each -> each.getMemberId() == learnerId && each.getLearner())
                || member.isCaughtUp(learnerId);
    }

    /**
     * Completes once Raft's configuration reflects the committed change of this member. Fails with TIMEOUT at the
     * deadline, although the leader still continues the change.
     */
    public CompletableFuture<Void> settled(long memberId, long deadlineNanos) {
        Wait wait = new Wait(memberId, deadlineNanos, new CompletableFuture<>());
        waiting.add(wait);
        return wait.done();
    }

    /** Ends each wait whose membership change is complete or overdue. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        for (Wait wait : waiting) {
            if (isSettled(member.members(), wait.memberId())) {
                wait.done().complete(null);
            } else if (nowNanos - wait.deadlineNanos() >= 0) {
                wait.done().completeExceptionally(new KvException.Unknown(KvError.TIMEOUT, UNFINISHED));
            }
        }
        waiting.removeIf(wait -> wait.done().isDone());
    }

    private static boolean isSettled(List<MemberRecord> list, long memberId) {
        return list.stream()
                .noneMatch(
                        record -> record.getMemberId() == memberId && record.getStage() != MemberRecord.Stage.SETTLED);
    }

    /** Returns an id that no member has ever had. */
    public long newMemberId() {
        long id = 0;
        while (id == 0) {
            id = random.nextLong();
        }
        return id;
    }

    /** The sizes of the members, which limit what all of them must hold. */
    public MemberHeaps heaps() {
        return heaps.get();
    }
}
