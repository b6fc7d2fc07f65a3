package io.lockstep.node.serve.upkeep;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.state.mvcc.KeyRange;
import io.lockstep.proto.file.FreeSpace;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects writes when the state has reached its quota or a disk is nearly full, and raises the NOSPACE alarm. The alarm
 * is raised while some space is still left, because even deletions and compactions cannot be written to a completely
 * full disk.
 *
 * <p>The sizes are measured twice a second, and not for every write. To keep a burst of writes from exceeding the quota
 * between two measurements, the guard adds the size of the writes that this member has admitted since the last
 * measurement.
 *
 * <p>A measurement can raise the alarm even if this member receives no writes. Writes through other members and sites
 * also make the state grow, and the Raft log and unrelated files also fill the disk.
 */
public class SpaceGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceGuard.class);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RAISE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * A measurement starts early once the admitted writes exceed 1/64 of the quota or of the free space. Otherwise a
     * burst could fill a small disk, or grow the state faster than {@link DeadSpaceReclaimer} can react.
     */
    private static final int CHECKS_PER_LIMIT = 64;

    /**
     * The functions that measure the fullest disk and then the size of the state run on the measuring thread, and may
     * access the disk. Any thread may estimate the size of a range.
     */
    public record Gauges(
            Supplier<DiskSpace> disk, ToLongFunction<DiskSpace> stateBytes, ToLongFunction<KeyRange> rangeBytes) {}

    /** Proposes a command that raises this member's alarm. */
    @FunctionalInterface
    public interface Raiser {
        CompletableFuture<?> raise(long deadlineNanos);
    }

    private final long quotaBytes;
    private final Gauges gauges;
    private final BooleanSupplier raised;
    private final Raiser raiser;
    private final Executor thread;
    /** The cost of all admitted writes. Threads that admit writes add to it; they and the measuring thread read it. */
    private final LongAdder admittedBytes = new LongAdder();
    /** Whether a measurement is queued or running. The clock thread sets it, and the measuring thread clears it. */
    private final AtomicBoolean looking = new AtomicBoolean();
    /**
     * The last measured size of the state, minus the total of admitted bytes at that time. Adding the current total
     * gives an estimate of the current size. The measuring thread writes it, and the threads that admit writes read it.
     */
    private volatile long baseBytes;

    private volatile DiskSpace disk = new DiskSpace(false, 0, Long.MAX_VALUE, 0);
    /** The start of the last measurement. Only the clock thread uses it. */
    private @Nullable Long checkedNanos;
    /** The admitted bytes at that time. */
    private long admittedAtCheck;
    /**
     * The proposal that raises the alarm. Writes that are rejected while it is in flight wait for it. Guarded by this.
     */
    private @Nullable CompletableFuture<?> raising;

    /**
     * Creates a guard that has not measured anything yet.
     *
     * @param quotaBytes the largest allowed size of the state; 0 for no limit
     * @param raised returns whether this member's alarm is already raised
     * @param thread runs the measurements, one at a time
     */
    public SpaceGuard(long quotaBytes, Gauges gauges, BooleanSupplier raised, Raiser raiser, Executor thread) {
        this.quotaBytes = quotaBytes;
        this.gauges = gauges;
        this.raised = raised;
        this.raiser = raiser;
        this.thread = thread;
    }

    public long quotaBytes() {
        return quotaBytes;
    }

    /** Returns the last measurement of the fullest disk. */
    public DiskSpace disk() {
        return disk;
    }

    /** Estimates how much of this member's disk the keys of a range use. Any thread may call this. */
    public long diskBytes(DeleteRangeRequest range) {
        return gauges.rangeBytes().applyAsLong(KeyRange.of(range.getKey(), range.getRangeEnd()));
    }

    /** Returns whether there is space for a write, and if so counts its cost. Any thread may call this. */
    public boolean hasSpaceFor(long costBytes) {
        if (isDiskFull()) {
            return false;
        }
        if (reachesQuota(baseBytes + admittedBytes.sum() + costBytes)) {
            return false;
        }
        admittedBytes.add(costBytes);
        return true;
    }

    /**
     * Returns whether a deletion may use this much disk space. A deletion may use up half of the space that must
     * otherwise stay free. Any thread may call this.
     */
    public boolean isDiskFreeFor(long bytes) {
        DiskSpace now = disk;
        return now.freeBytes() - bytes >= now.minFreeBytes() / 2;
    }

    private boolean reachesQuota(long stateBytes) {
        return quotaBytes > 0 && stateBytes >= quotaBytes;
    }

    private boolean isDiskFull() {
        return disk.spareBytes() < 0;
    }

    /** Raises the alarm NOSPACE. The future completes normally even if the proposal fails. Any thread may call this. */
    public CompletableFuture<Void> raiseAlarm(long deadlineNanos) {
        if (raised.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> proposal;
        synchronized (this) {
            if (raising == null || raising.isDone()) {
                LOG.warn("no space: {}; raising NOSPACE: free some space, then run \"kv alarm disarm\"", shortage());
                raising = raiser.raise(deadlineNanos);
            }
            proposal = raising;
        }
        // Without any space, the alarm's own entry may have to wait. A rejected write must not time out behind it.
        return disk.freeBytes() < FreeSpace.MARGIN_BYTES
                ? CompletableFuture.completedFuture(null)
                : proposal.handle((done, failure) -> null);
    }

    private String shortage() {
        DiskSpace now = disk;
        if (now.spareBytes() >= 0) {
            return "the state has " + (baseBytes + admittedBytes.sum()) + " bytes, and its quota is " + quotaBytes;
        }
        return "this member has " + now.freeBytes() + " bytes free on " + now.name()
                + (now.holdsCopies() ? ", after two copies of the state for snapshots," : "") + " and needs "
                + now.minFreeBytes();
    }

    /** Starts a measurement if one is due. The node's clock calls this every few milliseconds. */
    public void onTick(long nowNanos) {
        long admitted = admittedBytes.sum();
        long limitBytes = Math.min(quotaBytes > 0 ? quotaBytes : Long.MAX_VALUE, disk.freeBytes());
        boolean isBurst = admitted - admittedAtCheck > limitBytes / CHECKS_PER_LIMIT;
        if ((isBurst || checkedNanos == null || nowNanos - checkedNanos >= CHECK_INTERVAL_NANOS)
                && looking.compareAndSet(false, true)) {
            admittedAtCheck = admitted;
            checkedNanos = nowNanos;
            thread.execute(() -> {
                try {
                    measure();
                } finally {
                    looking.set(false);
                }
            });
        }
    }

    /** Measures the sizes, and raises the alarm if a limit is reached. */
    public void measure() {
        long admittedBefore = admittedBytes.sum();
        disk = gauges.disk().get();
        long stateBytes = gauges.stateBytes().applyAsLong(disk);
        baseBytes = stateBytes - admittedBefore;
        if (isDiskFull() || reachesQuota(stateBytes)) {
            raiseAlarm(Deadlines.after(RAISE_NANOS));
        }
    }
}
