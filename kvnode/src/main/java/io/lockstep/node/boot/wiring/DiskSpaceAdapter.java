package io.lockstep.node.boot.wiring;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.rpc.DiskQuota;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Connects the check of the quota and of free disk space ({@link SpaceGuard}) with the state, the disk and the alarm. */
final class DiskSpaceAdapter implements DiskQuota {
    /**
     * @param measuring runs the periodic measurements
     * @param longTasks runs tasks that may take minutes, such as a rewrite of the state's files
     */
    record Threads(Executor measuring, Executor longTasks) {}

    private final ReplicatedState state;
    private final AlarmProposer alarms;
    private final long minFreeBytes;
    private final StateSizeMonitor stateSizeMonitor;
    private final SpaceGuard space;

    DiskSpaceAdapter(Upkeep settings, StorageStage storage, AlarmProposer alarms, Threads threads) {
        this.state = storage.state;
        this.alarms = alarms;
        this.minFreeBytes = storage.disks.ofState().minFreeBytes();
        this.stateSizeMonitor = new StateSizeMonitor(settings, storage, threads.longTasks());
        this.space = new SpaceGuard(
                settings.quotaBytes(),
                new SpaceGuard.Gauges(storage.disks::fullest, stateSizeMonitor::measure),
                alarms::isNoSpaceRaised,
                alarms::raiseNoSpace,
                threads.measuring());
        measureNow();
    }

    void register(CallbackMetrics metrics) {
        metrics.gauge(
                "lockstep_disk_free_bytes",
                "Free space on the disk of the data directory; of two, the fuller one, less what snapshots need.",
                () -> space.disk().freeBytes());
        metrics.gauge(
                "lockstep_disk_min_free_bytes",
                "All members refuse writes while this member's disk has less free space than this; 0 means no limit.",
                () -> space.disk().minFreeBytes());
    }

    /** The free space on the state's disk below which the node refuses writes. */
    long minFreeBytes() {
        return minFreeBytes;
    }

    /** Measures the state and the disk on the calling thread. */
    void measureNow() {
        space.measure();
    }

    void onTick(long nowNanos) {
        space.onTick(nowNanos);
    }

    @Override
    public boolean hasSpaceFor(long costBytes) {
        return space.hasSpaceFor(costBytes);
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
        String warning = stateSizeMonitor.warning();
        if (!alarms.isNoSpaceRaised()) {
            return warning;
        }
        return (warning.isEmpty() ? "has raised the alarm NOSPACE" : warning)
                + "; once there is space, \"kv alarm disarm\" allows writes again";
    }
}
