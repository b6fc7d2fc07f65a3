package io.lockstep.node.serve.upkeep;

import io.lockstep.node.base.clock.Deadlines;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects writes when the state has reached its quota or the disk is nearly full. RocksDB stops the node when the disk
 * is full, so the alarm is raised while some space is left.
 *
 * <p>Sizes are measured twice a second, not for every write. The writes that this member has admitted since then are
 * added, so that no burst slips through. A measurement can also raise the alarm without a write, because other members
 * and sites fill the state too, and the log and unrelated files fill the disk.
 */
public final class SpaceGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceGuard.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RAISE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A burst is measured sooner, so that {@link DeadSpaceReclaimer} can act before it reaches a small quota. */
    private static final int LOOKS_PER_QUOTA = 64;

    /**
     * The limits on space; 0 turns a limit off.
     *
     * @param quotaBytes the largest allowed size of the state
     * @param minFreeBytes the space that must stay free on its disk
     */
    public record Limits(long quotaBytes, long minFreeBytes) {}

    /** Measures the sizes. Both suppliers run on the measuring thread, and may access the disk. */
    public record Gauges(LongSupplier stateBytes, LongSupplier freeBytes) {}

    /** Proposes a command that raises this member's alarm. */
    @FunctionalInterface
    public interface Raiser {
        CompletableFuture<?> raise(long deadlineNanos);
    }

    private final Limits limits;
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

    private volatile long freeBytes = Long.MAX_VALUE;
    /** The start of the last measurement. Only the clock thread uses it. */
    private @Nullable Long lookedNanos;
    /** The admitted bytes at that time. */
    private long lookedBytes;
    /**
     * The proposal that raises the alarm. Writes that are rejected while it is in flight wait for it. Guarded by this.
     */
    private @Nullable CompletableFuture<?> raising;

    /**
     * Creates a guard that has not measured anything yet.
     *
     * @param raised returns whether this member's alarm is already raised
     * @param thread runs the measurements, one at a time
     */
    public SpaceGuard(Limits limits, Gauges gauges, BooleanSupplier raised, Raiser raiser, Executor thread) {
        this.limits = limits;
        this.gauges = gauges;
        this.raised = raised;
        this.raiser = raiser;
        this.thread = thread;
    }

    public long quotaBytes() {
        return limits.quotaBytes();
    }

    /** Returns the free disk space at the last measurement. */
    public long freeBytes() {
        return freeBytes;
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
        return freeBytes - bytes >= limits.minFreeBytes() / 2;
    }

    private boolean reachesQuota(long stateBytes) {
        return limits.quotaBytes() > 0 && stateBytes >= limits.quotaBytes();
    }

    private boolean isDiskFull() {
        return freeBytes < limits.minFreeBytes();
    }

    /** Raises the alarm NOSPACE. The future completes normally even if the proposal fails. Any thread may call this. */
    public CompletableFuture<Void> raiseAlarm(long deadlineNanos) {
        if (raised.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> proposal;
        synchronized (this) {
            if (raising == null || raising.isDone()) {
                LOG.warn(
                        "no space: the state has {} bytes of {}, the disk has {} bytes free and needs {}; raising"
                                + " NOSPACE: free some space, then run \"kv alarm disarm\"",
                        baseBytes + admittedBytes.sum(),
                        limits.quotaBytes(),
                        freeBytes,
                        limits.minFreeBytes());
                raising = raiser.raise(deadlineNanos);
            }
            proposal = raising;
        }
        return proposal.handle((done, failure) -> null);
    }

    /** Starts a measurement if one is due. The node's clock calls this every few milliseconds. */
    public void onTick(long nowNanos) {
        long admitted = admittedBytes.sum();
        boolean isBurst = limits.quotaBytes() > 0 && admitted - lookedBytes > limits.quotaBytes() / LOOKS_PER_QUOTA;
        if ((isBurst || lookedNanos == null || nowNanos - lookedNanos >= LOOK_NANOS)
                && looking.compareAndSet(false, true)) {
            lookedBytes = admitted;
            lookedNanos = nowNanos;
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
        long stateBytes = gauges.stateBytes().getAsLong();
        baseBytes = stateBytes - admittedBefore;
        freeBytes = gauges.freeBytes().getAsLong();
        if (isDiskFull() || reachesQuota(stateBytes)) {
            var unused = raiseAlarm(Deadlines.after(RAISE_NANOS));
        }
    }
}
