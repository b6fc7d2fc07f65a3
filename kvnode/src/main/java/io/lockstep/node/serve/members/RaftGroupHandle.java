package io.lockstep.node.serve.members;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.ProposalListener;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.serve.propose.ReplicatedLog;
import io.lockstep.node.serve.read.AppliedIndexRpc;
import io.lockstep.node.serve.read.CommitIndexQuery;
import io.lockstep.node.serve.read.ReadGate;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.MemberRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects the write path and the reads with the Raft group, which starts after them. */
public final class RaftGroupHandle implements ReplicatedLog, CommitIndexQuery.Group {
    private static final String FORWARD = "forward";
    private static final String FORWARD_OUTCOME = "forward-outcome";
    private static final String APPLIED = "applied";
    private static final String READ_INDEX = "read-index";

    private final long memberId;
    private final MaintenanceClock clock;
    private final Function<ReadView, GroupMembers> toGroup;

    /** Written during startup and then by the apply thread; read by the threads that serve clients. */
    private volatile boolean learner;

    /** The member list that was last passed to the Raft group. Used only by the apply thread. */
    private @Nullable List<MemberRecord> listed;

    /** The latest members, kept so that the Raft group gets them once it has started. Guarded by this. */
    private @Nullable GroupMembers members;

    /** Written once, when the Raft group has started. Until then, this class reports that no leader is known. */
    private volatile @Nullable RaftGroup group;

    /** @param toGroup converts a view's member list to Raft's addresses */
    public RaftGroupHandle(long memberId, MaintenanceClock clock, Function<ReadView, GroupMembers> toGroup) {
        this.toGroup = toGroup;
        this.memberId = memberId;
        this.clock = clock;
    }

    @Override
    public long wallMillis() {
        return clock.wallMillis();
    }

    /** Whether this member is a learner, according to the member list that this node has applied. */
    public boolean isLearner() {
        return learner;
    }

    public void connect(RaftGroup started, Proposer proposer, CommitIndexQuery committed, ReadGate reads) {
        started.messenger().handle(FORWARD, (from, payload) -> proposer.onForwarded(from, payload));
        started.messenger().handle(FORWARD_OUTCOME, proposer::onOutcomeQuery);
        started.messenger().handle(APPLIED, (from, payload) -> AppliedIndexRpc.answer(reads, payload));
        started.messenger().handle(READ_INDEX, (from, payload) -> committed.answer(reads, from, payload));
        synchronized (this) {
            group = started;
            GroupMembers latest = members;
            if (latest != null) {
                started.members(latest);
            }
        }
    }

    /** Passes the view's member list to the Raft group if it has changed. Runs on the apply thread. */
    public void onView(ReadView view) {
        if (view.members() == listed) {
            return;
        }
        listed = view.members();
        learner = isSelf(view, MemberRecord::getLearner);
        synchronized (this) {
            members = toGroup.apply(view);
            RaftGroup now = group;
            if (now != null) {
                now.members(members);
                if (isSelf(view, member -> member.getStage() == MemberRecord.Stage.LEAVING)) {
                    now.removal().complete(null);
                }
            }
        }
    }

    private boolean isSelf(ReadView view, Predicate<MemberRecord> condition) {
        return view.members().stream().anyMatch(member -> member.getMemberId() == memberId && condition.test(member));
    }

    @Override
    public RaftLeadership leadership() {
        RaftGroup now = group;
        return now == null ? RaftLeadership.NONE : now.leadership();
    }

    public boolean hasLeader() {
        return leadership().isKnown();
    }

    @Override
    public void propose(ByteBuffer entry, long expectedTerm, ProposalListener outcome) {
        started().propose(entry, expectedTerm, outcome);
    }

    @Override
    public CompletableFuture<ByteString> forward(long memberId, ByteString payload, Duration timeout) {
        return started().messengerOfSender().call(memberId, FORWARD, payload, timeout);
    }

    @Override
    public CompletableFuture<ByteString> queryOutcome(long memberId, ByteString payload, Duration timeout) {
        return started().messengerOfSender().call(memberId, FORWARD_OUTCOME, payload, timeout);
    }

    @Override
    public boolean isInLongCommand() {
        RaftGroup now = group;
        return now != null && now.isInLongCommand();
    }

    @Override
    public boolean isShortOfCpu() {
        RaftGroup now = group;
        return now != null && now.isShortOfCpu();
    }

    @Override
    public long applyLag() {
        RaftGroup now = group;
        return now == null ? 0 : now.applyLag();
    }

    @Override
    public CompletableFuture<Long> confirmedIndex() {
        return started().readIndex();
    }

    @Override
    public OptionalLong confirmedIndex(long memberId, long itsTerm) {
        return started().readIndexFor(memberId, itsTerm);
    }

    @Override
    public long durableTerm() {
        return started().durableTerm();
    }

    @Override
    public CompletableFuture<ByteString> askLeader(long leaderId, ByteString request, Duration timeout) {
        return started().messenger().call(leaderId, READ_INDEX, request, timeout);
    }

    @Override
    public void learnCommitted(long term, long index) {
        started().learnCommitted(term, index);
    }

    /** See {@link io.lockstep.node.serve.propose.AckAllTracker.AppliedIndexQuery}. */
    public CompletableFuture<Long> askApplied(long memberId, long index, Duration wait) {
        RaftGroup now = group;
        if (now == null) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        return now.messenger()
                .call(memberId, APPLIED, AppliedIndexRpc.request(index, wait), wait.multipliedBy(3))
                .thenApply(AppliedIndexRpc::parseResponse);
    }

    private RaftGroup started() {
        RaftGroup now = group;
        if (now == null) {
            throw new IllegalStateException("no leader is known before the group has started");
        }
        return now;
    }
}
