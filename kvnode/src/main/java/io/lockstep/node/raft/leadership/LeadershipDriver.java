package io.lockstep.node.raft.leadership;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.latency.LatencyMonitor;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Decision;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Reason;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Transfer;
import io.lockstep.node.raft.leadership.Observation.Role;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.GroupTimers;
import io.lockstep.node.raft.timing.ProgressMonitor;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.node.raft.transport.PeerTransport;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link LeadershipPolicy} and carries out its decisions. This is the only class that asks JRaft to transfer
 * leadership.
 *
 * <p>The watchdog thread runs the policy on each periodic tick, and also immediately when a transfer is requested.
 * Calls that may wait for JRaft's lock are made on the failover thread instead. Any thread may call this class.
 */
public final class LeadershipDriver {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipDriver.class);
    private static final long CONFIGURATION_MILLIS = 1_000;
    private static final long STOP_POLL_MILLIS = 2;

    private record Request(long target, boolean isSilent, CompletableFuture<Void> accepted) {}

    private final GroupContext context;
    private final PeerTransport transport;
    private final GroupTimers timers;
    private final LatencyMonitor latencies;
    private final LeadershipObserver observer;
    private final LeadershipPolicy policy;
    private final LeadershipLog log;

    /** Added by callers' threads, removed by the watchdog. */
    private final Map<Reason, Request> requests = new ConcurrentHashMap<>();
    /** Written by the thread that closes the group, read by both timers. */
    private volatile boolean isStopping;
    /** Written by the watchdog, read by the thread that closes the group. */
    private volatile boolean lacksSuccessor;
    /** Written by the watchdog, read by the thread that expires leases. */
    private volatile boolean delaysExpiries;
    /** Whether JRaft has yet to answer a transfer. Set by the watchdog, cleared by the failover's thread. */
    private volatile boolean isCalling;

    /**
     * The last entry before the newest transfer. Written by the failover's thread, read by the thread that closes the
     * group.
     */
    private volatile long handedOverIndex;

    /** Watchdog only, like the next two fields. */
    private StallRules.Verdict stall = StallRules.Verdict.HEALTHY;

    private boolean hasLostReplicator;
    private long lastTarget;

    public LeadershipDriver(GroupContext context, PeerTransport transport) {
        this.context = context;
        this.transport = transport;
        this.timers = context.timers();
        // The round trips use the event loops of the peer port, which no crowd of clients keeps busy.
        this.latencies = new LatencyMonitor(context.config(), transport.calls(), transport.cpu(), timers.failover());
        this.observer = new LeadershipObserver(context, transport, latencies);
        this.policy = new LeadershipPolicy(context.config().timing(), System.nanoTime());
        this.log = new LeadershipLog(context.config());
    }

    public void start() {
        GroupTimers.repeat(
                timers.failover(),
                CONFIGURATION_MILLIS,
                "a check of the configuration failed",
                this::readConfiguration);
        GroupTimers.repeat(
                timers.watchdog(), ProgressMonitor.TICK_MILLIS, "a check for a stall failed", () -> decide(true));
    }

    public LatencyMonitor latencies() {
        return latencies;
    }

    /**
     * Whether no lease should expire now, because the followers seem unable to forward renewals to this leader. It then
     * either hears from them soon, or hands over.
     */
    public boolean delaysExpiries() {
        return delaysExpiries;
    }

    /** Orders other members, by id, from the worst successor of this leader to the best. */
    public Comparator<Long> fitnessToLead() {
        return Comparator.comparing(observer::fitness, Fitness.ORDER);
    }

    /**
     * Starts a transfer that an operator has requested. The future completes when JRaft accepts the transfer, which is
     * before the target has become the leader. The target must first respond to a call. A transfer to a paused member
     * would block writes now, and that member would depose the leader later, when it resumes and reads JRaft's request.
     */
    public CompletableFuture<Void> transferForOperator(long memberId) {
        return observer.responds(memberId).thenCompose(responds -> request(Reason.OPERATOR, memberId, !responds));
    }

    /** Starts the transfer from a leader that is being removed. Completes when JRaft accepts it. */
    public CompletableFuture<Void> transferForRemoval(long memberId) {
        return request(Reason.REMOVAL, memberId, false);
    }

    private CompletableFuture<Void> request(Reason reason, long target, boolean isSilent) {
        if (context.view().members().find(target).isEmpty()) {
            return CompletableFuture.failedFuture(new KvException.Rejected(KvError.MEMBER_NOT_FOUND));
        }
        Request request = new Request(target, isSilent, new CompletableFuture<>());
        if (requests.putIfAbsent(reason, request) != null) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.LEADER_CHANGED));
        }
        if (context.lifecycle().running() == null) {
            failRequests();
        }
        wake();
        return request.accepted();
    }

    /**
     * If this member leads, hands over and waits until its successor has committed an entry. Until then the successor
     * may need this member for its majority, because the others can be slower to store its term.
     */
    public void handOverBeforeStop(RaftNode node) {
        if (roleOf(node) == Role.FOLLOWS) {
            return;
        }
        long deadlineNanos = System.nanoTime() + transport.timeouts().successorNanos();
        isStopping = true;
        wake();
        while (!hasWorkingSuccessor(node) && !lacksSuccessor && System.nanoTime() - deadlineNanos < 0) {
            Uninterruptibles.sleepUninterruptibly(STOP_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        isStopping = false;
    }

    private boolean hasWorkingSuccessor(RaftNode node) {
        long committed =
                Math.max(node.fromPeers().heardCommitIndex(), context.state().appliedIndex());
        return transport.followedId() != 0 && context.view().leadership().isKnown() && committed > handedOverIndex;
    }

    /** Fails the requests that still wait. Call it after the timers are closed. */
    public void failRequests() {
        requests.forEach((reason, request) -> {
            requests.remove(reason, request);
            request.accepted().completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        });
    }

    /**
     * Runs the policy immediately. It first rereads the configuration, because the target of a request may have just
     * become a voter.
     */
    private void wake() {
        timers.failover().execute(DaemonThreads.loggingFailure(LOG, "a check of the configuration failed", () -> {
            readConfiguration();
            timers.watchdog().execute(DaemonThreads.loggingFailure(LOG, "a transfer failed", () -> decide(false)));
        }));
    }

    private @Nullable RaftNode node() {
        return isStopping ? context.lifecycle().node() : context.lifecycle().running();
    }

    private void readConfiguration() {
        RaftNode node = node();
        if (node != null) {
            observer.readConfiguration(node);
            node.jraft().startTimerIfPromoted();
        }
    }

    private void decide(boolean isTick) {
        RaftNode node = node();
        if (node == null) {
            failRequests();
            return;
        }
        if (isTick) {
            observer.sampleWork(node);
        }
        Map<Reason, Request> asked = new EnumMap<>(Reason.class);
        asked.putAll(requests);
        asked.forEach(requests::remove);
        Observation seen = observer.observe(node, roleOf(node), wishes(asked, node.term()));
        Decision decision = policy.tick(seen, System.nanoTime());
        Transfer transfer = decision.transfer();
        if (transfer != null) {
            start(node, transfer, asked.remove(transfer.reason()));
        }
        asked.values()
                .forEach(outranked ->
                        outranked.accepted().completeExceptionally(new KvException.Failed(KvError.LEADER_CHANGED)));
        // Once this process has ended, the others elect a leader sooner than JRaft gives up a transfer.
        boolean hasLostTarget = seen.self().role() != Role.LEADS && lastTarget != 0 && !seen.reaches(lastTarget);
        lacksSuccessor = isStopping && (seen.otherVoters().isEmpty() || !seen.reachesMajority() || hasLostTarget);
        delaysExpiries = decision.delaysExpiries();
        observer.exchangeReports(node, decision);
        followStall(decision);
        followReplication(decision.replication());
    }

    private Role roleOf(RaftNode node) {
        boolean wasCalling = isCalling;
        State state = node.jraft().getNodeState();
        if (state == State.STATE_LEADER) {
            return wasCalling ? Role.TRANSFERS : Role.LEADS;
        }
        return state == State.STATE_TRANSFERRING ? Role.TRANSFERS : Role.FOLLOWS;
    }

    private Map<Reason, Long> wishes(Map<Reason, Request> asked, long term) {
        Map<Reason, Long> wishes = new EnumMap<>(Reason.class);
        asked.forEach((reason, request) -> wishes.put(reason, request.target()));
        latencies.fasterVoter(term).ifPresent(voter -> wishes.put(Reason.SLOW, voter));
        if (isStopping) {
            wishes.put(Reason.STOP, 0L);
        }
        return wishes;
    }

    private void start(RaftNode node, Transfer transfer, @Nullable Request request) {
        if (transfer.reason() == Reason.SLOW) {
            latencies.onHandover();
        }
        isCalling = true;
        lastTarget = transfer.target();
        CompletableFuture.runAsync(() -> call(node, transfer, request != null && request.isSilent()), timers.failover())
                .whenComplete((done, failure) -> {
                    isCalling = false;
                    if (request != null && failure == null) {
                        request.accepted().complete(null);
                    } else if (request != null) {
                        request.accepted().completeExceptionally(failure);
                    }
                });
    }

    private void call(RaftNode node, Transfer transfer, boolean isSilent) {
        PeerMember target = context.view().members().find(transfer.target()).orElse(null);
        if (target == null || node.configuration().hasNoVote(target.address())) {
            throw new KvException.Rejected(KvError.MEMBER_NOT_FOUND);
        }
        if (isSilent || !transport.isUsable(target.memberId())) {
            LOG.info("leadership was not handed to {}, which this member does not reach", target.idText());
            throw new KvException.Failed(KvError.UNHEALTHY);
        }
        Status status = node.jraft().transferLeadershipTo(PeerIds.of(target.address()));
        if (!status.isOk()) {
            LOG.info("leadership was not handed to {}: {}", target.idText(), status);
            throw new KvException.Failed(KvError.LEADER_CHANGED);
        }
        handedOverIndex = node.jraft().getLastLogIndex();
        log.onTransfer(transfer);
    }

    private void followStall(Decision decision) {
        StallRules.Verdict next = decision.stall();
        transport.stallFilter().set(decision.asksForNoVotes(), decision.fallsSilent());
        decision.newLosses().forEach(id -> context.view().members().find(id).ifPresent(log::onPacketLoss));
        if (!next.equals(stall)) {
            context.view().stall(next.trouble(), next.abstains());
        }
        if (next.isStalled() != stall.isStalled()) {
            log.onStall(next);
        }
        stall = next;
    }

    private void followReplication(ReplicationWatchdog.Verdict verdict) {
        if (verdict instanceof ReplicationWatchdog.Verdict.HandOver lost && !hasLostReplicator) {
            log.onLostReplicator(lost.stuckMemberId());
        } else if (verdict instanceof ReplicationWatchdog.Verdict.Stop stop) {
            context.lifecycle()
                    .onFatal("replication to member " + Long.toHexString(stop.stuckMemberId()) + " died", null);
        }
        hasLostReplicator = verdict instanceof ReplicationWatchdog.Verdict.HandOver;
    }
}
