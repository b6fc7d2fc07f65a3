package io.lockstep.node.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.ProposalListener;
import io.lockstep.node.raft.RaftCallbacks;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.RaftStatus;
import io.lockstep.node.raft.StateMachine;
import io.lockstep.node.raft.bootstrap.BootstrapProtocol;
import io.lockstep.node.raft.bootstrap.BootstrapRunner;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.raft.bootstrap.DiskRollbackDetector;
import io.lockstep.node.raft.bootstrap.PermanentStop;
import io.lockstep.node.raft.bootstrap.SplitBrainGuard;
import io.lockstep.node.raft.bootstrap.UnknownMemberPolicy;
import io.lockstep.node.raft.jraft.JRaftInternals;
import io.lockstep.node.raft.jraft.JRaftSystemProperties;
import io.lockstep.node.raft.jraft.JvmRaftGroupRegistry;
import io.lockstep.node.raft.jraft.ProposalClosure;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.latency.LatencyMonitor;
import io.lockstep.node.raft.leadership.LeadershipDriver;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.GroupLifecycle;
import io.lockstep.node.raft.lifecycle.GroupTimers;
import io.lockstep.node.raft.lifecycle.LeaderAndMembersView;
import io.lockstep.node.raft.log.LogReader;
import io.lockstep.node.raft.snapshot.SnapshotCoordinator;
import io.lockstep.node.raft.timing.ProgressMonitor;
import io.lockstep.node.raft.timing.StepTracker;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this member's part of the Raft group. Other packages use JRaft only through this class.
 *
 * <p>{@link #start} either fails with a one-line message, or returns a working group. A new cluster has no leader at that
 * point, because its initial members must first bootstrap it. They do so in the background.
 *
 * <p>Any thread may call the methods. Starting and closing the group block, and {@link #status} may wait for JRaft's
 * locks.
 */
public final class RaftGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftGroup.class);
    private static final int MAX_BACKGROUND_TASKS = 1_000;
    private static final long SAVE_REPORTS_MILLIS = 1_000;

    private final RaftConfig config;
    private final StateMachine state;
    private final GroupLifecycle life;
    private final LeaderAndMembersView view;
    private final ThreadPoolExecutor background;
    final PeerTransport transport;
    private final CommitIndexNotifier notifier;
    private final ReadIndex readIndex;
    private final RaftMembershipAdmin membership;
    private final SnapshotCoordinator snapshots;
    private final LeadershipDriver transfers;
    private final BootstrapProtocol bootstrap;
    private final RaftNodeStarter nodeStarter;
    private final BootstrapRunner bootstrapRunner;
    private final GroupContext context;
    private final DiskRollbackDetector rollbackDetector;
    private final SplitBrainGuard splitBrainGuard;
    private final CompletableFuture<Void> removal = new CompletableFuture<>();

    /**
     * Opens the peer port and starts this member of the Raft group.
     *
     * @param clientLoops the event loops that serve clients; they stay open until the group is closed
     */
    public static RaftGroup start(RaftConfig config, EventLoops clientLoops, RaftCallbacks callbacks)
            throws RaftStartException {
        if (config.cluster().members().removed().contains(config.me().memberId())) {
            throw RaftStartException.permanent(config.withRescueAdvice(config.removalMessage()));
        }
        JRaftSystemProperties.apply();
        JRaftInternals.check();
        DataDirIdentity.claim(config);
        JvmRaftGroupRegistry.INSTANCE.acquire(
                config.groupId(), config.me().address().hostPort(), config.title());
        RaftGroup group = null;
        try {
            group = new RaftGroup(config, clientLoops, callbacks);
            group.start();
            return group;
        } catch (RaftStartException | RuntimeException e) {
            if (group == null) {
                JvmRaftGroupRegistry.INSTANCE.release(config.me().address().hostPort());
            } else {
                group.close();
            }
            throw e;
        }
    }

    private RaftGroup(RaftConfig config, EventLoops clientLoops, RaftCallbacks callbacks) throws RaftStartException {
        this.config = config;
        this.state = callbacks.state();
        this.view = new LeaderAndMembersView(config, callbacks.listener());
        this.life = new GroupLifecycle(config.title(), callbacks.fatal());
        this.bootstrap = openBootstrap(config);
        this.background = newBackground(config);
        this.context = new GroupContext(
                config, state, callbacks.metrics(), life, view, background, GroupTimers.of(config.me()));
        this.rollbackDetector = new DiskRollbackDetector(context, !bootstrap.isDone() && !config.joined());
        this.splitBrainGuard = new SplitBrainGuard(context);
        PeerTransport.Checks checks =
                new PeerTransport.Checks(new UnknownMemberPolicy(context)::mayBelong, rollbackDetector);
        this.transport = PeerTransport.start(config, checks, clientLoops, callbacks.metrics());
        transport.calls().handle(DiskRollbackDetector.KIND, rollbackDetector::onReport);
        this.membership = new RaftMembershipAdmin(context, transport);
        this.snapshots = new SnapshotCoordinator(context, transport);
        this.transfers = new LeadershipDriver(context, transport);
        this.notifier = new CommitIndexNotifier(
                transport.calls(),
                view::leadership,
                this::membersToNotify,
                transport::recordSentCommitIndex,
                this::acceptCommitIndex);
        this.readIndex = new ReadIndex(
                transport.clientCalls(),
                view::leadership,
                view::members,
                this::durableTerm,
                () -> Math.max(transport.sentCommitIndex(), state.appliedIndex()),
                config.electionTimeout().multipliedBy(2));
        this.nodeStarter = new RaftNodeStarter(context, transport, notifier, snapshots, rollbackDetector);
        this.bootstrapRunner = new BootstrapRunner(context, bootstrap, transport, nodeStarter);
    }

    private static BootstrapProtocol openBootstrap(RaftConfig config) throws RaftStartException {
        try {
            return BootstrapProtocol.open(config);
        } catch (IOException e) {
            throw new RaftStartException(
                    "the bootstrap record in " + config.raftDirectory() + " can't be read: " + ExceptionMessages.of(e)
                            + "; check the disk",
                    e);
        }
    }

    private void start() throws RaftStartException {
        transport.calls().handle(BootstrapProtocol.KIND, bootstrap::answer);
        transport.calls().handle(CommitIndexNotifier.KIND, (from, payload) -> notifier.onNotification(payload));
        transport.calls().handle(ReadIndex.KIND, (from, payload) -> readIndex.responseTerm());
        transport.onRemoved(this::onRemoved);
        startTimers();
        if (bootstrap.isDone() || config.joined()) {
            life.start(nodeStarter);
        } else {
            bootstrapRunner.start();
        }
        splitBrainGuard.start();
    }

    private void startTimers() {
        transfers.start();
        ScheduledExecutorService watchdog = context.timers().watchdog();
        GroupTimers.repeat(
                watchdog,
                ProgressMonitor.TICK_MILLIS,
                "a report of progress failed",
                () -> rollbackDetector.report(transport));
        GroupTimers.repeat(
                watchdog, SAVE_REPORTS_MILLIS, "the others' progress was not saved", rollbackDetector::saveReports);
        GroupTimers.repeat(
                watchdog,
                TimeUnit.SECONDS.toMillis(StartupLogReplay.SYNC_SECONDS),
                "the log's watermark file was not synced",
                new StartupLogReplay(context)::syncSoon);
    }

    /**
     * Completes when this member learns that it is being removed. The apply thread completes it on seeing that in the
     * member list. A member that has missed the entry learns it later from a peer. Callbacks must not block.
     */
    public CompletableFuture<Void> removal() {
        return removal;
    }

    private void onRemoved() {
        removal.complete(null);
        if (life.node() == null) {
            life.onFatal(
                    config.removalMessage(), null); // the directory counts as empty, and may join as another member
        } else {
            PermanentStop.stop(context, config.removalMessage());
        }
    }

    /**
     * Proposes one entry, which is refused unless this member leads in the expected term. The group takes ownership of
     * the buffer.
     */
    public void propose(ByteBuffer entry, long expectedTerm, ProposalListener listener) {
        RaftNode node = life.node();
        if (entry.remaining() > config.limits().maxEntryBytes()) {
            listener.failed(new KvException.Failed(KvError.REQUEST_TOO_LARGE));
            return;
        }
        if (node == null || !life.isOpen()) {
            listener.failed(
                    new KvException.Failed(node == null && !life.isClosed() ? KvError.NO_LEADER : KvError.STOPPED));
            return;
        }
        ProposalClosure proposal = new ProposalClosure(listener);
        try {
            node.appends().append(entry, expectedTerm, proposal);
        } catch (RuntimeException | Error e) {
            LOG.error("the log failed while it accepted an entry", e);
            proposal.run(new Status(RaftError.UNKNOWN, "%s", e));
        }
    }

    /**
     * Returns the members that should be notified of a new commit index. A member that is short of CPU is skipped if it
     * still lacks entries that the leader has applied, because it will receive the commit index together with those
     * entries at no extra cost.
     */
    private GroupMembers membersToNotify() {
        GroupMembers all = view.members();
        return transport.cpu().shortVoters() == 0
                ? all
                : new GroupMembers(
                        all.members().stream()
                                .filter(member -> !transport.cpu().isShort(member.memberId())
                                        || transport.matchedIndex(member.memberId()) >= state.appliedIndex())
                                .toList(),
                        all.removed());
    }

    /** See {@link CommitIndexNotifier.Log}. */
    private boolean acceptCommitIndex(long term, long index) {
        RaftNode node = life.node();
        return node == null || state.appliedIndex() >= index || node.requests().learnCommitted(term, index);
    }

    /** Passes on a leader's report that the log is committed up to the given entry of its term. */
    public void learnCommitted(long term, long index) {
        notifier.onNotification(term, index);
    }

    /**
     * Gets the commit index, and asks a majority to confirm that this member still leads. Works on the leader only.
     *
     * @return the read index: a member that has applied it holds every write that was acknowledged before the call. The
     * future fails with {@link KvException.Failed}. It may complete on an event loop of the client port or on a thread
     * of the peer port, so callbacks must not block.
     */
    public CompletableFuture<Long> readIndex() {
        RaftNode node = life.running();
        if (node == null) {
            return CompletableFuture.failedFuture(
                    new KvException.Failed(life.isClosed() ? KvError.STOPPED : KvError.NO_LEADER));
        }
        Set<PeerAddress> voters = node.configuration().voters();
        if (voters != null) {
            return readIndex.ask(voters);
        }
        try {
            // An event loop must not wait for JRaft's lock.
            return CompletableFuture.supplyAsync(node.configuration()::lookUpVoters, transport.workers())
                    .thenCompose(readIndex::ask);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED));
        }
    }

    /**
     * Returns a read index for another member without a further round trip. The term that the member sent with its
     * request serves as its confirmation of this leader.
     *
     * @param itsTerm that member's {@link #durableTerm}, which it must have read after its reads had begun
     * @return empty unless this member is the leader in that term, and the two members form a majority
     */
    public OptionalLong readIndexFor(long memberId, long itsTerm) {
        RaftNode node = life.running();
        Set<PeerAddress> voters = node == null ? null : node.configuration().voters();
        return voters == null ? OptionalLong.empty() : readIndex.confirmedBy(memberId, itsTerm, voters);
    }

    /**
     * Returns the leader as last seen by the apply thread, or no leader once the group has stopped. Cheap enough for
     * every request. The result may be slightly out of date, which is safe because JRaft refuses proposals of another
     * term.
     */
    public RaftLeadership leadership() {
        RaftLeadership known = view.leadership();
        return life.isOpen() ? known : known.lost();
    }

    /**
     * Like {@link #leadership}, but prefers a leader whose messages have arrived within the election timeout. The
     * result therefore stays up to date even while this member's disk or apply thread hangs.
     */
    public RaftLeadership heardLeadership() {
        RaftLeadership known = leadership();
        RaftNode node = life.running();
        if (node == null
                || System.nanoTime() - heardNanos() > config.electionTimeout().toNanos()) {
            return known;
        }
        RaftLeadership heard = node.fromPeers().heardLeader();
        return heard.term() >= known.term() ? heard : known;
    }

    /** When a leader last sent something to this member; 0 before the group has started. */
    public long heardNanos() {
        RaftNode node = life.node();
        return node == null ? 0 : node.fromPeers().heardNanos();
    }

    /**
     * Returns the commit index that a leader last sent, or 0 if there is none. This needs neither a round trip nor the
     * apply thread.
     */
    public long heardCommitIndex() {
        RaftNode node = life.node();
        return node == null ? 0 : node.fromPeers().heardCommitIndex();
    }

    /** Whether entries are being written to this member's log, or are in it but not in the state. Takes no lock. */
    public boolean hasUnappliedEntries() {
        RaftNode node = life.node();
        return node != null && (StepTracker.isBusy(node.logWrites().stepCounter()) || applyLag() > 0);
    }

    /** The newest term that this member knows, including elections without a winner. Takes no lock. */
    public long term() {
        return Math.max(view.leadership().term(), durableTerm());
    }

    /** The newest term that this member has made durable. The member never votes in an older term again. */
    public long durableTerm() {
        RaftNode node = life.node();
        return node == null ? 0 : node.term();
    }

    /**
     * The number of entries that are durable here but not in the state yet. Most of them are committed. Takes no lock,
     * because every write asks for it.
     */
    public long applyLag() {
        RaftNode node = life.node();
        // The applied index is read second, and may have overtaken the durable index by then.
        return node == null ? 0 : Math.max(0, node.durableIndex() - state.appliedIndex());
    }

    /** Whether the apply thread is working on a long command, and is not just waiting for a disk. */
    public boolean isInLongCommand() {
        return view.isInLongCommand();
    }

    /** Says which founders this member still waits for, and what to do; empty if it waits for none. */
    public String bootstrapWait() {
        return bootstrap.describeWait();
    }

    /** Returns this member's role, term and log positions. Takes JRaft's locks: avoid on hot paths. */
    public RaftStatus status() {
        RaftNode node = life.node();
        if (node == null || !life.isOpen()) {
            return without(life.isOpen() ? RaftStatus.Role.BOOTSTRAPPING : RaftStatus.Role.STOPPED);
        }
        Node jraft = node.jraft();
        try {
            return new RaftStatus(
                    RaftStatus.Role.of(jraft.getNodeState()),
                    term(),
                    leadership().leaderId(),
                    jraft.getLastLogIndex(),
                    jraft.getLastCommittedIndex(),
                    Math.max(jraft.getLastAppliedLogIndex(), state.appliedIndex()));
        } catch (IllegalStateException e) {
            // JRaft's node has ended in the meantime.
            return without(RaftStatus.Role.STOPPED);
        }
    }

    private RaftStatus without(RaftStatus.Role role) {
        return new RaftStatus(role, term(), 0, 0, 0, state.appliedIndex());
    }

    /** Replaces the member list. Called by the apply thread; does not block. */
    public void members(GroupMembers next) {
        view.members(next);
        transport.update(next);
    }

    /** Returns a reader of this member's log; empty before the group has started, and after it has stopped. */
    public Optional<LogReader> log() {
        return Optional.ofNullable(life.running()).map(node -> new LogReader(node.log()));
    }

    public RaftMembershipAdmin membership() {
        return membership;
    }

    /** See {@code CpuPressure.stretched}. */
    public long stretched(long millis) {
        return transport.cpu().stretched(millis);
    }

    /** Whether commits and read rounds wait for the CPU time of some member. Cheap enough for every batch. */
    public boolean isShortOfCpu() {
        return transport.cpu().delaysCommits(view.leadership().leaderId());
    }

    /** How much longer a response of the leader may take, because it or this member has lacked CPU time. */
    public long timeoutExtensionNanos() {
        return transport.cpu().extensionNanos(view.leadership().leaderId());
    }

    public LeadershipDriver transfers() {
        return transfers;
    }

    public LatencyMonitor latencies() {
        return transfers.latencies();
    }

    public SnapshotCoordinator snapshots() {
        return snapshots;
    }

    /** Sets the handler for requests to join the cluster. The group itself answers those of {@code ClusterProber}. */
    public void answerJoins(Function<JoinRequest, CompletableFuture<JoinReply>> handler) {
        transport.answerJoins(request ->
                request.getProbe() ? CompletableFuture.completedFuture(answerProbe(request)) : handler.apply(request));
    }

    private JoinReply answerProbe(JoinRequest probe) {
        JoinReply.Builder reply =
                JoinReply.newBuilder().setTryAgain(true).setRunning(bootstrap.isDoneWithout(probe.getFoundingNonce()));
        return (life.running() == null ? reply : reply.setStanding(splitBrainGuard.standing())).build();
    }

    /**
     * Returns the peer port's first event loop. It handles the responses to replication, so the code that proposes
     * entries runs there too. Its tasks must not block.
     */
    public ScheduledExecutorService sender() {
        return transport.firstLoop();
    }

    /** Returns the messenger for those calls to other members that a client is waiting on. */
    public PeerMessenger messenger() {
        return transport.clientCalls();
    }

    /**
     * Returns the messenger for calls made on the {@link #sender} thread. With {@link #messenger}, that thread would
     * have to wake another one.
     */
    public PeerMessenger messengerOfSender() {
        return transport.calls();
    }

    /**
     * Makes this member look like a paused process to the others, until the latch is released. Release the latch before
     * closing the group.
     */
    public void hold(CountDownLatch until) {
        transport.hold(until);
    }

    /** Hands over leadership if this member leads, then stops the group. Blocks; each wait has a time limit. */
    @Override
    public void close() {
        close(true);
    }

    /** Stops the group without handing over leadership, as a crash would. */
    public void abandon() {
        close(false);
    }

    private void close(boolean handOver) {
        RaftNode running = life.running();
        if (!life.close()) {
            return;
        }
        splitBrainGuard.close();
        if (handOver && running != null) {
            transfers.handOverBeforeStop(running);
        }
        context.timers().close();
        transfers.failRequests();
        bootstrapRunner.close();
        life.stopNode();
        transport.close();
        rollbackDetector.saveReports();
        // A flush may be in progress, and the state is closed next.
        DaemonThreads.finish(background, LOG);
        JvmRaftGroupRegistry.INSTANCE.release(config.me().address().hostPort());
    }

    private static ThreadPoolExecutor newBackground(RaftConfig config) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                2,
                2,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_BACKGROUND_TASKS),
                task -> DaemonThreads.newThread(
                        task, "raft-background-" + config.me().idText()));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
