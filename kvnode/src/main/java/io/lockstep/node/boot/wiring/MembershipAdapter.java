package io.lockstep.node.boot.wiring;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.rpc.MemberListRelay;
import io.lockstep.node.rpc.MembershipChangeSupport;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.members.MemberHeapExchange;
import io.lockstep.node.serve.members.MembershipReconciler;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Provides membership information and operations to the client port and to {@link MembershipReconciler}. */
final class MembershipAdapter implements MembershipChangeSupport, MembershipReconciler.Cluster {
    private static final String READY = "learner-ready";
    private static final ByteString YES = ByteString.copyFrom(new byte[] {1});
    private static final ByteString NO = ByteString.copyFrom(new byte[] {0});
    /** A member that lacks at most this many entries counts as caught up. */
    private static final long MARGIN_ENTRIES = 1_000;

    private static final int MAX_WAITING = 64;
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long REPORT_SECONDS = 5;

    private record Wait(long member, long deadlineNanos, CompletableFuture<Void> done) {}

    private final long memberId;
    private final RaftGroup group;
    private final ReplicatedState state;
    private final Proposer proposer;
    private final int maxLearners;
    private final boolean hasPeerCertificate;
    private final MemberHeapExchange heaps;
    private final MemberListRelayAdapter relay;
    private final SecureRandom random = new SecureRandom();
    /** Calls that wait for a member change. Guarded by itself: callers add them, and the clock thread removes them. */
    private final List<Wait> waiting = new ArrayList<>();

    MembershipAdapter(StorageStage storage, ReplicationStage replication, NodeConfig config, MemberHeapExchange heaps) {
        this.memberId = storage.identity.memberId();
        this.group = replication.group;
        this.state = storage.state;
        this.proposer = replication.proposer;
        this.maxLearners = config.limits().maxLearners();
        this.hasPeerCertificate = new NodeTls(config).peer().isPresent();
        this.heaps = heaps;
        group.messenger().handle(READY, (from, payload) -> answerReady(payload));
        this.relay = new MemberListRelayAdapter(config, storage, replication);
        group.messenger().handle(PeerMessenger.MEMBER_LIST, relay::respond);
    }

    /** Only the sole voter can lead at an unlisted address. Like a cluster of one, it needs nobody else to serve. */
    @Override
    public Optional<MemberListRelay> relayIfUnlisted() {
        return group.membership().isUnlisted() && !leads() ? Optional.of(relay) : Optional.empty();
    }

    @Override
    public long self() {
        return memberId;
    }

    @Override
    public boolean leads() {
        return group.leadership().self();
    }

    @Override
    public List<MemberRecord> list() {
        try (ReadView view = state.acquireView()) {
            return view.members();
        }
    }

    @Override
    public PeerAddress addressOf(MemberRecord member) {
        return NodeIdentity.address(member);
    }

    @Override
    public Optional<RaftMembers> configuration() {
        return group.membership().configuration();
    }

    @Override
    public boolean reaches(long member) {
        return group.membership().reaches(member);
    }

    @Override
    public boolean caughtUp(long member) {
        if (member == memberId) {
            return true;
        }
        long last = group.status().lastLogIndex();
        long matched = group.membership()
                .progress(member)
                .map(progress -> progress.matchedIndex())
                .orElse(0L);
        // etcd counts a learner as caught up with nine tenths of the log. That leaves too large a gap if the log is
        // long. But under load, a far member always lacks the many entries of one round trip.
        boolean isClose = last - matched <= MARGIN_ENTRIES || group.membership().keepsUp(member);
        return reaches(member) && matched > 0 && isClose && matched >= last - last / 10;
    }

    @Override
    public boolean hasNothing(long member) {
        return group.membership()
                .progress(member)
                .filter(progress -> progress.matchedIndex() == 0 && !progress.isInstalling())
                .isPresent();
    }

    @Override
    public CompletableFuture<?> offerSnapshot() {
        return group.snapshots().offer();
    }

    @Override
    public CompletableFuture<?> change(MemberChange change, PeerAddress member) {
        return group.membership().change(change, member);
    }

    @Override
    public Comparator<Long> fitnessToLead() {
        return group.transfers().fitnessToLead();
    }

    @Override
    public CompletableFuture<?> handOver(long toMemberId) {
        return group.transfers().transferForRemoval(toMemberId);
    }

    @Override
    public CompletableFuture<?> report(AdvanceMember step) {
        return proposer.propose(
                Command.newBuilder().setByCluster(true).setAdvanceMember(step),
                System.nanoTime() + TimeUnit.SECONDS.toNanos(REPORT_SECONDS));
    }

    @Override
    public CompletableFuture<Void> requireReady(long learnerId, long deadlineNanos) {
        RaftLeadership leadership = group.leadership();
        if (leadership.self()) {
            return verdict(isReady(learnerId));
        }
        if (!leadership.isKnown()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        ByteString question = ByteString.copyFrom(Longs.toByteArray(learnerId));
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadlineNanos - System.nanoTime()));
        return group.messenger()
                .call(leadership.leaderId(), READY, question, left)
                .thenCompose(answer -> verdict(answer.equals(YES)));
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
        if (!leads()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.LEADER_CHANGED));
        }
        boolean ready = isReady(question.asReadOnlyByteBuffer().getLong());
        return CompletableFuture.completedFuture(ready ? YES : NO);
    }

    /** Whether the learner has caught up. Also true for a non-learner, whose promotion is rejected when applied. */
    private boolean isReady(long learnerId) {
        return list().stream().noneMatch(member -> member.getMemberId() == learnerId && member.getLearner())
                || caughtUp(learnerId);
    }

    @Override
    public CompletableFuture<Void> settled(long member, long deadlineNanos) {
        Wait wait = new Wait(member, deadlineNanos - ANSWER_NANOS, new CompletableFuture<>());
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                return CompletableFuture.completedFuture(null);
            }
            waiting.add(wait);
        }
        return wait.done();
    }

    /** Ends each wait whose membership change is complete or overdue. The clock thread calls this on every tick. */
    void onTick(long nowNanos) {
        List<Wait> over = new ArrayList<>();
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                return;
            }
            List<MemberRecord> list = list();
            for (Iterator<Wait> each = waiting.iterator(); each.hasNext(); ) {
                Wait wait = each.next();
                if (isSettled(list, wait.member()) || nowNanos - wait.deadlineNanos() >= 0) {
                    over.add(wait);
                    each.remove();
                }
            }
        }
        over.forEach(wait -> wait.done().complete(null));
    }

    private static boolean isSettled(List<MemberRecord> list, long member) {
        return list.stream()
                .noneMatch(record -> record.getMemberId() == member && record.getStage() != MemberRecord.Stage.SETTLED);
    }

    void register(CallbackMetrics metrics) {
        metrics.gauge(
                "lockstep_members_voting",
                "Members that vote, or will vote once they have caught up.",
                () -> MembershipQuorumChecks.voters(list()).count());
        metrics.gauge(
                "lockstep_members_learning",
                "Members that hold the data and have no vote.",
                () -> MembershipQuorumChecks.staying(list())
                        .filter(MemberRecord::getLearner)
                        .count());
        metrics.gauge(
                "lockstep_members_changing",
                "Members that are joining or leaving.",
                () -> list().stream()
                        .filter(member -> member.getStage() != MemberRecord.Stage.SETTLED)
                        .count());
        metrics.gauge(
                "lockstep_feature_level",
                "Highest feature level that the cluster has used: members whose software is older can't come back.",
                () -> state.level().inUse());
        metrics.gauge(
                "lockstep_feature_level_known",
                "Highest feature level that all members can execute.",
                () -> state.level().known());
    }

    @Override
    public long newMemberId() {
        long id = 0;
        while (id == 0) {
            id = random.nextLong();
        }
        return id;
    }

    @Override
    public boolean hasPeerCertificate() {
        return hasPeerCertificate;
    }

    @Override
    public int maxLearners() {
        return maxLearners;
    }

    @Override
    public MemberHeaps heaps() {
        return heaps.heaps();
    }
}
