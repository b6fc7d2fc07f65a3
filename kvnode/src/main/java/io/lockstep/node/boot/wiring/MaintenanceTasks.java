package io.lockstep.node.boot.wiring;

import io.lockstep.api.CompactionRequest;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.serve.members.MemberHeapExchange;
import io.lockstep.node.serve.members.MemberHeapFile;
import io.lockstep.node.serve.members.MemberMemory;
import io.lockstep.node.serve.upkeep.AlarmProposer;
import io.lockstep.node.serve.upkeep.AutoCompaction;
import io.lockstep.node.serve.upkeep.Defragmenter;
import io.lockstep.node.serve.upkeep.EarlySnapshotTrigger;
import io.lockstep.node.serve.upkeep.LeaseAgePersister;
import io.lockstep.node.serve.upkeep.RetentionAgeFile;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.serve.upkeep.StateSizeMonitor;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.log.Command;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the seven maintenance tasks of a member, owns their threads, and passes the clock's ticks on to them.
 *
 * <ul>
 *   <li>{@link SpaceGuard} checks the quota and the free disk space.
 *   <li>{@link AlarmProposer} raises and disarms alarms.
 *   <li>{@link Defragmenter} rewrites the state's files when an operator asks for it.
 *   <li>{@link EarlySnapshotTrigger} takes a snapshot early if that frees disk space.
 *   <li>{@link AutoCompaction} compacts the history.
 *   <li>{@link LeaseAgePersister} saves the ages of leases for the next start.
 *   <li>{@link MemberHeapExchange} learns and saves the sizes of the other members.
 * </ul>
 */
final class MaintenanceTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceTasks.class);
    /** The capacity of the task queue. It is ample, because at most one task of each kind is queued. */
    private static final int MAX_WAITING = 16;

    final SpaceGuard space;
    final StateSizeMonitor stateSize;
    final Defragmenter defragmenter;
    final MemberHeapExchange heaps;
    final AlarmProposer alarms;
    private final EarlySnapshotTrigger snapshotTrigger;
    private final Optional<AutoCompaction> compaction;
    private final LeaseAgePersister leaseAges;

    private final ReplicatedState state;
    private final LocalMember member;

    private final ExecutorService thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            task -> newThread(task, "lockstep-upkeep"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final ExecutorService longTasks =
            Executors.newCachedThreadPool(task -> newThread(task, "lockstep-defragment"));

    MaintenanceTasks(NodeConfig config, StorageStage storage, ReplicationStage replication) throws IOException {
        Upkeep settings = config.upkeep();
        this.state = storage.state;
        this.member = replication.member;
        this.snapshotTrigger = EarlySnapshotTrigger.of(member, ComponentConfigs.keepsLogShort(config), thread);
        this.alarms = new AlarmProposer(member);
        this.stateSize = new StateSizeMonitor(settings, member, alarms, longTasks);
        this.space = new SpaceGuard(
                settings.quotaBytes(),
                new SpaceGuard.Gauges(storage.disks::fullest, stateSize::measure, state::diskBytes),
                alarms::isNoSpaceRaised,
                alarms::raiseNoSpace,
                thread);
        space.measure();
        this.defragmenter = new Defragmenter(state, member.group().snapshots(), space, longTasks);
        this.compaction = AutoCompaction.of(
                settings.compaction(),
                new AutoCompaction.NodeState(replication::leadsAllSites, state::revision, storage.clock::nanoTime),
                this::compact,
                ageFile(DataDirEntry.REVISION_AGES, storage, replication));
        this.leaseAges = new LeaseAgePersister(
                storage.leaseClock, ageFile(DataDirEntry.LEASE_AGES, storage, replication), state.site());
        this.heaps = exchangeHeaps(storage, replication.group);
    }

    private MemberHeapExchange exchangeHeaps(StorageStage storage, RaftGroup group) {
        MemoryPlan plan = MemoryPlan.ofThisProcess();
        MemberHeapExchange exchange = new MemberHeapExchange(
                storage.identity.memberId(),
                new MemberMemory(plan.heapBytes(), plan.limitBytes()),
                group.messenger(),
                new MemberHeapFile(
                        DataDirEntry.MEMBER_HEAPS.in(storage.directory), () -> group.durableTerm() > 0, thread));
        group.messenger().handle(MemberHeapExchange.KIND, exchange::answer);
        return exchange;
    }

    /**
     * The files with ages are in the Raft log's directory, so that they are deleted with the log. That directory must
     * stay empty until the first term, so nothing is saved before then.
     */
    private RetentionAgeFile ageFile(DataDirEntry file, StorageStage storage, ReplicationStage replication) {
        return new RetentionAgeFile(file.in(storage.directory), () -> replication.group.durableTerm() > 0, thread);
    }

    private CompletableFuture<?> compact(long revision, long deadlineNanos) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        return member.propose(Command.newBuilder().setCompaction(request), deadlineNanos)
                .thenApply(result -> {
                    if (result.rejection() != null) {
                        throw new KvException.Rejected(result.rejection());
                    }
                    return result;
                });
    }

    static Thread newThread(Runnable task, String name) {
        Thread thread = DaemonThreads.newThread(task, name);
        thread.setUncaughtExceptionHandler((failed, error) -> LOG.error("a maintenance task failed", error));
        return thread;
    }

    void onTick(long nowNanos) {
        snapshotTrigger.onTick(nowNanos);
        space.onTick(nowNanos);
        compaction.ifPresent(rule -> rule.onTick(nowNanos));
        leaseAges.onTick(nowNanos, state.site());
        heaps.onTick(nowNanos, state.level().members());
        alarms.onTick();
    }

    @Override
    public void close() {
        state.cancelCompactFiles();
        DaemonThreads.stop(thread, LOG);
        DaemonThreads.finish(longTasks, LOG);
    }
}
