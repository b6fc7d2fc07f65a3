package io.lockstep.node.upkeep;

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
 * Rejects writes when the state has reached its quota, or when the disk is nearly full. RocksDB stops the node when it finds no space, so
 * the alarm is raised while there is still some.
 *
 * <p>Sizes are looked up twice a second, not for every write. What this member has admitted since then is added, so that no burst slips
 * through. A lookup raises the alarm too, without a write: what comes through other members or from another site fills the state, and
 * the log and foreign files fill the disk.
 */
public final class SpaceGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceGuard.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RAISE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * @param quotaBytes the largest size of the state; 0: no limit
     * @param minFreeBytes what must stay free on its disk; 0: no limit
     */
    public record Limits(long quotaBytes, long minFreeBytes) {}

    /** The sizes to look up. Called on the thread for lookups; may access the disk. */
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
    /** Added to by every thread that admits writes, read by these and by the thread that looks sizes up. */
    private final LongAdder admittedBytes = new LongAdder();
    /** Set by the clock's thread, cleared by the thread that looks sizes up: at most one lookup waits or runs. */
    private final AtomicBoolean looking = new AtomicBoolean();
    /** The size of the state at the last lookup, minus what had been admitted by then. Written by lookups, read by threads that admit writes. */
    private volatile long baseBytes;

    private volatile long freeBytes = Long.MAX_VALUE;
    /** Clock's thread only. */
    private long lookedNanos;
    /** The proposal in flight; all writes that are rejected meanwhile wait for it. Guarded by this. */
    private @Nullable CompletableFuture<?> raising;

    /**
     * @param raised whether this member's alarm is already raised
     * @param thread for lookups, one at a time
     */
    public SpaceGuard(Limits limits, Gauges gauges, BooleanSupplier raised, Raiser raiser, Executor thread) {
        this.limits = limits;
        this.gauges = gauges;
        this.raised = raised;
        this.raiser = raiser;
        this.thread = thread;
        this.lookedNanos = System.nanoTime() - LOOK_NANOS;
    }

    public long quotaBytes() {
        return limits.quotaBytes();
    }

    /** As last looked up. */
    public long freeBytes() {
        return freeBytes;
    }

    /** Admits the write and counts its cost, if there is space for it. Any thread. */
    public boolean hasRoomFor(long costBytes) {
        if (isDiskFull()) {
            return false;
        }
        if (reachesQuota(baseBytes + admittedBytes.sum() + costBytes)) {
            return false;
        }
        admittedBytes.add(costBytes);
        return true;
    }

    /** Whether a deletion may use this much of the disk. It may take half of what must stay free for writes. Any thread. */
    public boolean isDiskFreeFor(long bytes) {
        return freeBytes - bytes >= limits.minFreeBytes() / 2;
    }

    private boolean reachesQuota(long stateBytes) {
        return limits.quotaBytes() > 0 && stateBytes >= limits.quotaBytes();
    }

    private boolean isDiskFull() {
        return freeBytes < limits.minFreeBytes();
    }

    /** Completes once the alarm is raised, or could not be by the deadline; never with an error. Any thread. */
    public CompletableFuture<Void> raiseAlarm(long deadlineNanos) {
        if (raised.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> proposal;
        synchronized (this) {
            if (raising == null || raising.isDone()) {
                LOG.warn(
                        "no space: the state has {} bytes of {}, the disk has {} bytes free and needs {}; raising"
                                + " NOSPACE",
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

    /** The node's clock, every few milliseconds. */
    public void onTick(long nowNanos) {
        if (nowNanos - lookedNanos >= LOOK_NANOS && looking.compareAndSet(false, true)) {
            lookedNanos = nowNanos;
            thread.execute(() -> {
                try {
                    look();
                } finally {
                    looking.set(false);
                }
            });
        }
    }

    /** Looks up the sizes. */
    public void look() {
        long admittedBefore = admittedBytes.sum();
        long stateBytes = gauges.stateBytes().getAsLong();
        baseBytes = stateBytes - admittedBefore;
        freeBytes = gauges.freeBytes().getAsLong();
        if (isDiskFull() || reachesQuota(stateBytes)) {
            var unused = raiseAlarm(System.nanoTime() + RAISE_NANOS);
        }
    }
}
