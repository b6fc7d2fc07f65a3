package io.lockstep.node.raft.leadership;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.jraft.JRaftInternals;
import io.lockstep.node.raft.jraft.PreVoteFilter;
import io.lockstep.node.raft.leadership.FailoverRules.Contact;
import io.lockstep.node.raft.leadership.FailoverRules.Moment;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.LeaderAndMembersView;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.node.raft.transport.RaftRequestDispatcher;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a pre-vote as soon as the leader has crashed, or has been silent for an election timeout.
 * {@link FailoverRules} and {@link LeaderSilence} make the decisions, and this class connects them to the clock, the
 * network and JRaft. It never changes a term, a real vote or the log.
 *
 * <p>The rules are shared between the failover thread and the threads that handle pre-votes, and are guarded by this
 * object's monitor. A thread never waits for JRaft's lock while it holds this monitor.
 */
public final class Failover implements PreVoteFilter {
    private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

    /** A stopping leader may close its port a moment after its streams. */
    private static final int MAX_PROBES = 4;

    private static final long PROBE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** @param term supplies the durable term */
    public record Follower(NodeImpl jraft, RaftRequestDispatcher fromPeers, LongSupplier term) {}

    private final Follower follower;
    private final NodeImpl jraft;
    private final LeaderAndMembersView view;
    private final PeerTransport transport;
    private final FailoverRules rules;
    private final LeaderSilence silence;
    private final ScheduledExecutorService thread;
    /** Written by the thread that stops JRaft, read by the failover's. */
    private volatile boolean isClosed;

    private Future<?> nextTurn = CompletableFuture.completedFuture(null);

    public Failover(GroupContext context, PeerTransport transport, Follower follower) {
        PeerMember self = context.config().me();
        long timeoutNanos = context.config().electionTimeout().toNanos();
        this.follower = follower;
        this.jraft = follower.jraft();
        this.view = context.view();
        this.transport = transport;
        this.rules = new FailoverRules(PeerIds.of(self.address()).toString(), timeoutNanos);
        this.silence = new LeaderSilence(timeoutNanos, System.nanoTime());
        this.thread = context.timers().failover();
    }

    public void start() {
        transport.onDisconnected(peer -> probe(peer, contact(), MAX_PROBES));
        runAt(silence.dueNanos(), this::checkSilence);
    }

    private void probe(PeerMember peer, Contact last, int probesLeft) {
        if (probesLeft == 0 || !last.equals(contact()) || peer.memberId() != transport.followedId()) {
            return;
        }
        transport.hasCrashed(peer).thenAccept(hasCrashed -> {
            if (hasCrashed) {
                runAt(System.nanoTime(), () -> onLost(peer, last, "refuses connections"));
            } else {
                runAt(System.nanoTime() + PROBE_PAUSE_NANOS, () -> probe(peer, last, probesLeft - 1));
            }
        });
    }

    /**
     * Checks whether the leader has been silent for too long. Any data from the leader counts as a sign of life,
     * because heartbeats may be queued behind it. If the cluster is short of CPU, the decision is left to JRaft's
     * slower timer.
     */
    private void checkSilence() {
        Contact last = contact();
        long leaderId = transport.followedId();
        long silentNanos = Math.min(System.nanoTime() - last.heardNanos(), transport.silentNanos(leaderId));
        long allowedNanos = transport.timeouts().leaderSilenceNanos(leaderId);
        boolean isSilent = silence.check(silentNanos, allowedNanos, System.nanoTime());
        runAt(silence.dueNanos(), this::checkSilence);
        if (isSilent && !transport.cpu().delaysCommits(leaderId)) {
            view.members()
                    .find(leaderId)
                    .ifPresent(leader -> onLost(
                            leader, last, "has been silent for " + TimeUnit.NANOSECONDS.toMillis(silentNanos) + " ms"));
        }
    }

    private void onLost(PeerMember leader, Contact last, String evidence) {
        List<String> survivors = jraft.getCurrentConf().getPeers().stream()
                .filter(voter -> !voter.equals(PeerIds.of(leader.address())))
                .map(PeerId::toString)
                .toList();
        synchronized (this) {
            if (!last.equals(contact()) || !rules.onLeaderLost(survivors, new Moment(last, System.nanoTime()))) {
                return;
            }
        }
        askIfDue();
        LOG.info("leader {} {}, so this member asks for an election", leader.idText(), evidence);
    }

    private void askIfDue() {
        try {
            if (takeTurn() && expireLostLeader()) {
                JRaftInternals.get().askForPreVotes(jraft);
            }
        } catch (IllegalStateException e) {
            // JRaft releases its lock in the middle of a pre-vote, and throws if it was stopped meanwhile.
            if (!isClosed) {
                throw e;
            }
        }
    }

    private synchronized boolean takeTurn() {
        boolean asks = rules.takeTurn(now());
        scheduleTurn();
        return asks;
    }

    private void scheduleTurn() {
        nextTurn.cancel(false);
        rules.nextTurnNanos(now()).ifPresent(nanos -> nextTurn = runAt(nanos, this::askIfDue));
    }

    @Override
    public boolean expireLostLeader() {
        Lock lock = JRaftInternals.get().writeLock(jraft);
        lock.lock();
        try {
            boolean expires = isLeaderLost() && jraft.getNodeState() == State.STATE_FOLLOWER;
            if (expires) {
                JRaftInternals.get().expireLeader(jraft);
            }
            return expires;
        } finally {
            lock.unlock();
        }
    }

    private synchronized boolean isLeaderLost() {
        return rules.isLeaderLost(now());
    }

    @Override
    public boolean grants(RequestVoteRequest request) {
        LogId own = JRaftInternals.get().logManager(jraft).getLastLogId(false);
        boolean hasEqualLog = own.equals(new LogId(request.getLastLogIndex(), request.getLastLogTerm()));
        synchronized (this) {
            boolean grants = !jraft.isLeader(false) && rules.grants(request.getServerId(), hasEqualLog, now());
            scheduleTurn();
            return grants;
        }
    }

    @Override
    public synchronized boolean countsGrantOf(PeerId voter) {
        return rules.countsGrantOf(voter.toString(), now());
    }

    private Contact contact() {
        return new Contact(follower.term().getAsLong(), follower.fromPeers().heardNanos());
    }

    private Moment now() {
        return new Moment(contact(), System.nanoTime());
    }

    private Future<?> runAt(long nanos, Runnable task) {
        return thread.schedule(
                DaemonThreads.loggingFailure(LOG, "a check of the leader failed", () -> {
                    if (!isClosed) {
                        task.run();
                    }
                }),
                nanos - System.nanoTime(),
                TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
