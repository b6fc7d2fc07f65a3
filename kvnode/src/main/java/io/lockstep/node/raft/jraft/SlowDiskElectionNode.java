package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.log.VoteWriteListener;
import io.lockstep.node.raft.timing.Timeouts;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A subclass of JRaft's node whose elections also succeed on slow disks. It differs from JRaft in two ways:
 *
 * <ul>
 *   <li>A voter stores the new term and its vote in a single write, whereas JRaft uses two writes.
 *   <li>The election timers are paused during that write. Afterwards they run with the timeout that
 *       {@link Timeouts#electionMillis} computes. They return to the normal election timeout as soon as there is a
 *       leader.
 * </ul>
 *
 * <p>The timers only decide when an election starts, so they do not affect Raft's safety. The same is true of
 * pre-votes, which this class passes through a {@link PreVoteFilter}.
 */
public final class SlowDiskElectionNode extends NodeImpl implements VoteWriteListener {
    /** JRaft's timers can't pause, so they are set to a time that outlasts a slow write. */
    private static final int PAUSED_MILLIS = 60_000;

    private final Timeouts timeouts;

    /**
     * Shared by JRaft's threads and the peer port. JRaft holds this node's own monitor while it waits for a shutdown.
     */
    private final Object timers = new Object();

    /** The newest request for a real vote. Written by the threads that serve peers, read under JRaft's lock. */
    private volatile @Nullable RequestVoteRequest newestRequest;

    /**
     * The number of terms since there last was a leader. Written under {@link #timers}, read by the threads that serve
     * peers.
     */
    private volatile int leaderlessTerms;

    /** The term of the newest write. Guarded by {@link #timers}. */
    private long term;

    /** Set before {@link #init} starts JRaft's threads. */
    private @Nullable PreVoteFilter failover;

    public SlowDiskElectionNode(RaftConfig config, PeerId self, Timeouts timeouts) {
        super(config.groupId(), self);
        this.timeouts = timeouts;
    }

    public void setFailover(PreVoteFilter failover) {
        this.failover = failover;
    }

    PreVoteFilter failover() {
        return Objects.requireNonNull(failover);
    }

    @Override
    public Message handlePreVoteRequest(RequestVoteRequest request) {
        failover().expireLostLeader();
        Message response = super.handlePreVoteRequest(request);
        return response instanceof RequestVoteResponse vote
                        && vote.getGranted()
                        && !failover().grants(request)
                ? vote.toBuilder().setGranted(false).build()
                : response;
    }

    @Override
    public Message handleRequestVoteRequest(RequestVoteRequest request) {
        newestRequest = request;
        return super.handleRequestVoteRequest(request);
    }

    /** Applies Raft's rule for a vote. The log in memory has every entry that this member has acknowledged. */
    @Override
    public PeerId eligibleCandidate(long newTerm) {
        RequestVoteRequest request = newestRequest;
        if (request == null || request.getTerm() != newTerm) {
            return PeerId.emptyPeer();
        }
        LogId own = JRaftInternals.get().logManager(this).getLastLogId(false);
        boolean isUpToDate = new LogId(request.getLastLogIndex(), request.getLastLogTerm()).compareTo(own) >= 0;
        return isUpToDate ? PeerId.parsePeer(request.getServerId()) : PeerId.emptyPeer();
    }

    @Override
    public void beforeWrite(long newTerm) {
        synchronized (timers) {
            leaderlessTerms = leaderlessTerms + (newTerm > term ? 1 : 0);
            term = newTerm;
            resetTimers(PAUSED_MILLIS);
        }
    }

    @Override
    public void afterWrite(long millis) {
        synchronized (timers) {
            resetTimers(
                    leaderlessTerms == 0
                            ? timeouts.electionMillis(0, 0)
                            : timeouts.electionMillis(leaderlessTerms - 1, millis));
        }
    }

    @Override
    public @Nullable Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
        Message response = super.handleAppendEntriesRequest(request, done);
        if (leaderlessTerms > 0) {
            onLeader(request.getTerm());
        }
        return response;
    }

    @Override
    public void handleRequestVoteResponse(PeerId voter, long ofTerm, RequestVoteResponse response) {
        super.handleRequestVoteResponse(voter, ofTerm, response);
        if (isLeader(false)) {
            onLeader(ofTerm);
        }
    }

    /**
     * Ignores a granted pre-vote if there is a leader again. A slow disk can delay the response until the leader is
     * back, and JRaft would still count the pre-vote and depose that leader.
     */
    @Override
    public void handlePreVoteResponse(PeerId voter, long ofTerm, RequestVoteResponse response) {
        if (!response.getGranted() || (getLeaderId() == null && failover().countsGrantOf(voter))) {
            super.handlePreVoteResponse(voter, ofTerm, response);
        }
    }

    /**
     * Starts the election timer if this member is a voter and the timer is not running. JRaft does not start the timer
     * of a member that is a learner when a term begins, even if the member is promoted during that term. Such a member
     * would never notice the loss of its leader. This method waits for JRaft's lock.
     */
    public void startTimerIfPromoted() {
        Configuration newest = getCurrentConf();
        if (getNodeState() == State.STATE_FOLLOWER && newest != null && newest.contains(getServerId())) {
            JRaftInternals.get().electionTimer(this).start();
        }
    }

    private void onLeader(long leaderTerm) {
        synchronized (timers) {
            if (leaderTerm == term) {
                leaderlessTerms = 0;
                resetTimers(timeouts.electionMillis(0, 0));
            }
        }
    }

    /** Restarts whichever timer runs: the follower's or the candidate's. JRaft adds its random delay. */
    private void resetTimers(int millis) {
        JRaftInternals.get().electionTimer(this).reset(millis);
        JRaftInternals.get().voteTimer(this).reset(millis);
    }
}
