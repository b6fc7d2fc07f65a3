package io.lockstep.node.wiring;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.apply.ReplicatedState;
import io.lockstep.node.clock.Deadlines;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.layout.DataEntry;
import io.lockstep.node.loops.DaemonThreads;
import io.lockstep.node.mvcc.KeyRange;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.node.propose.Proposer;
import io.lockstep.node.raft.Snapshots;
import io.lockstep.node.rpc.LiveMetrics;
import io.lockstep.node.rpc.Space;
import io.lockstep.node.upkeep.AgeFile;
import io.lockstep.node.upkeep.AutoCompaction;
import io.lockstep.node.upkeep.LeaseAges;
import io.lockstep.node.upkeep.SnapshotRenewal;
import io.lockstep.node.upkeep.SpaceGuard;
import io.lockstep.proto.log.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the check of disk space and automatic compaction with the state, the log and the disk. */
final class NodeUpkeep implements Space, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeUpkeep.class);
    /** The capacity of the task queue. It is ample, because at most one task of each kind is queued. */
    private static final int MAX_WAITING = 16;

    private static final long DISARM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long memberId;
    private final ReplicatedState state;
    private final Proposer proposer;
    private final Snapshots snapshots;
    private final BooleanSupplier leads;
    private final boolean keepsLogShort;
    private final SnapshotRenewal renewal;
    private final FileStore disk;
    private final ThreadPoolExecutor thread;
    private final SpaceGuard space;
    private final StateSpace stateSpace;
    private final long minFreeBytes;
    private final Optional<AutoCompaction> compaction;
    private final LeaseAges leaseAges;
    /**
     * The running or last compaction of RocksDB's files. Guarded by this, because any thread that serves clients may
     * start one.
     */
    private CompletableFuture<Void> compacting = CompletableFuture.completedFuture(null);
    /** The newest proposal that disarms an alarm. Clock thread only. */
    private CompletableFuture<?> disarming = CompletableFuture.completedFuture(null);

    private final ExecutorService defragmenting =
            Executors.newCachedThreadPool(task -> newThread(task, "lockstep-defragment"));

    NodeUpkeep(NodeConfig config, NodeStorage storage, NodeReplication replication) throws IOException {
        Upkeep settings = config.upkeep();
        this.keepsLogShort = PartConfigs.keepsLogShort(config);
        this.memberId = storage.identity.memberId();
        this.state = storage.state;
        this.proposer = replication.proposer;
        this.snapshots = replication.group.snapshots();
        this.leads = replication::leads;
        this.disk = Files.getFileStore(storage.directory);
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                task -> newThread(task, "lockstep-upkeep"),
                new ThreadPoolExecutor.DiscardPolicy());
        this.renewal =
                new SnapshotRenewal(this::snapshotAndState, this::renewSnapshot, thread, storage.clock.nanoTime());
        this.minFreeBytes = settings.minFreeBytes(disk.getTotalSpace());
        this.stateSpace = new StateSpace(settings, storage, defragmenting);
        this.space = new SpaceGuard(
                new SpaceGuard.Limits(settings.quotaBytes(), minFreeBytes),
                new SpaceGuard.Gauges(() -> stateSpace.measure(freeBytes() - minFreeBytes), this::freeBytes),
                this::isNoSpaceRaised,
                this::raiseNoSpace,
                thread);
        space.look();
        this.compaction = AutoCompaction.of(
                settings.compaction(),
                new AutoCompaction.Sight(replication::leadsAllSites, state::revision, storage.clock::nanoTime),
                this::compact,
                ageFile(DataEntry.REVISION_AGES, storage, replication));
        this.leaseAges = new LeaseAges(
                storage.leaseClock,
                ageFile(DataEntry.LEASE_AGES, storage, replication),
                state.site(),
                storage.clock.nanoTime());
    }

    /** Ages belong to the log, and go with it. Before the first term, its directory must stay empty. */
    private AgeFile ageFile(DataEntry file, NodeStorage storage, NodeReplication replication) {
        return new AgeFile(file.in(storage.directory), () -> replication.group.durableTerm() > 0, thread);
    }

    void register(LiveMetrics metrics) {
        metrics.gauge("lockstep_disk_free_bytes", "Free space on the disk of the data directory.", space::freeBytes);
        metrics.gauge(
                "lockstep_disk_min_free_bytes",
                "All members refuse writes while this member's disk has less free space than this; 0 means no limit.",
                () -> minFreeBytes);
    }

    /** The free disk space below which the node refuses writes. */
    long minFreeBytes() {
        return minFreeBytes;
    }

    private CompletableFuture<?> compact(long revision, long deadlineNanos) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        return proposer.propose(Command.newBuilder().setByCluster(true).setCompaction(request), deadlineNanos)
                .thenApply(result -> {
                    if (result.rejection() != null) {
                        throw new KvException.Rejected(result.rejection());
                    }
                    return result;
                });
    }

    static Thread newThread(Runnable task, String name) {
        Thread thread = DaemonThreads.newThread(task, name);
        thread.setUncaughtExceptionHandler((failed, error) -> LOG.error("the node's upkeep failed", error));
        return thread;
    }

    private SnapshotRenewal.Sizes snapshotAndState() {
        LongSummaryStatistics files = snapshots.newestFiles();
        return new SnapshotRenewal.Sizes(
                new SnapshotRenewal.Size(files.getCount(), files.getSum()),
                new SnapshotRenewal.Size(state.tables(), state.sizes().totalBytes()),
                keepsLogShort ? snapshots.laterLogBytes() : 0);
    }

    private void renewSnapshot(SnapshotRenewal.Cause cause) {
        if (cause == SnapshotRenewal.Cause.LONG_LOG) {
            snapshots.saveEarly();
        } else {
            var unused = snapshots.renew();
        }
    }

    private long freeBytes() {
        try {
            return disk.getUsableSpace();
        } catch (IOException e) {
            throw new UncheckedIOException("the free space on " + disk + " can't be determined", e);
        }
    }

    private boolean isNoSpaceRaised() {
        return state.alarms().contains(alarm(AlarmType.NOSPACE));
    }

    private AlarmMember alarm(AlarmType kind) {
        return AlarmMember.newBuilder().setMemberID(memberId).setAlarm(kind).build();
    }

    private CompletableFuture<?> raiseNoSpace(long deadlineNanos) {
        return change(alarm(AlarmType.NOSPACE), AlarmRequest.AlarmAction.ACTIVATE, deadlineNanos);
    }

    /**
     * Disarms the alarms of removed members, whose full or corrupt disks no longer matter. It uses the operator's
     * command, so that members of every release agree.
     */
    private void disarmForRemoved() {
        try (ReadView view = state.acquireView()) {
            state.alarms().stream()
                    .filter(alarm -> view.goneMembers().contains(alarm.getMemberID()))
                    .findFirst()
                    .ifPresent(alarm -> disarming =
                            change(alarm, AlarmRequest.AlarmAction.DEACTIVATE, Deadlines.after(DISARM_NANOS)));
        }
    }

    private CompletableFuture<?> change(AlarmMember alarm, AlarmRequest.AlarmAction action, long deadlineNanos) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(alarm.getMemberID())
                .setAlarm(alarm.getAlarm())
                .build();
        return proposer.propose(Command.newBuilder().setByCluster(true).setAlarm(request), deadlineNanos);
    }

    /** Compacts the state's files. A call made while a compaction is running waits for that compaction. */
    synchronized CompletableFuture<Void> compactFiles() {
        if (compacting.isDone()) {
            compacting = CompletableFuture.runAsync(this::defragment, defragmenting);
        }
        return compacting.copy();
    }

    private void defragment() {
        boolean hadSpace = state.compactFiles();
        snapshots.renew().join();
        space.look(); // so that the next write sees the freed space
        if (!hadSpace) {
            throw new KvException.Failed(KvError.NO_SPACE_TO_DEFRAGMENT);
        }
    }

    void onTick(long nowNanos) {
        renewal.onTick(nowNanos);
        space.onTick(nowNanos);
        compaction.ifPresent(rule -> rule.onTick(nowNanos));
        leaseAges.onTick(nowNanos, state.site());
        if (!state.alarms().isEmpty() && disarming.isDone() && leads.getAsBoolean()) {
            disarmForRemoved();
        }
    }

    @Override
    public boolean hasRoomFor(long costBytes) {
        return space.hasRoomFor(costBytes);
    }

    @Override
    public long diskBytes(DeleteRangeRequest range) {
        return state.diskBytes(KeyRange.of(range.getKey(), range.getRangeEnd()));
    }

    @Override
    public boolean isDiskFreeFor(long bytes) {
        return space.isDiskFreeFor(bytes);
    }

    @Override
    public CompletableFuture<Void> raiseAlarm(long deadlineNanos) {
        return space.raiseAlarm(deadlineNanos);
    }

    @Override
    public long quotaBytes() {
        return space.quotaBytes();
    }

    @Override
    public String warning() {
        String warning = stateSpace.warning();
        if (!isNoSpaceRaised()) {
            return warning;
        }
        return (warning.isEmpty() ? "has raised the alarm NOSPACE" : warning)
                + "; once there is space, \"kv alarm disarm\" allows writes again";
    }

    @Override
    public void close() {
        state.cancelCompactFiles();
        DaemonThreads.stop(thread, LOG);
        DaemonThreads.finish(defragmenting, LOG);
    }
}
