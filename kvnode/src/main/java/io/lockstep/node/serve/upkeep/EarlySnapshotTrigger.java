package io.lockstep.node.serve.upkeep;

import io.lockstep.node.raft.snapshot.SnapshotCoordinator;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.apply.ReplicatedState;
import java.util.LongSummaryStatistics;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Requests a Raft snapshot before the log reaches the limits that normally trigger one. Under a light load, reaching
 * those limits may take years. An early snapshot is requested in two cases:
 *
 * <ul>
 *   <li>The newest snapshot is much larger than the current state. This happens because the snapshot's hard links keep
 *       table files on disk after RocksDB has merged them into new files.
 *   <li>The log has become large compared with the state. A lagging member can then catch up from a snapshot just as
 *       well as from the log.
 * </ul>
 */
public final class EarlySnapshotTrigger {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SPARE_FILES = 100;
    private static final long SPARE_BYTES = 16 << 20;

    private static final long SPARE_LOG_BYTES = 8 << 20;

    /**
     * A long log triggers a snapshot at most this often, so that this class adds hardly any snapshots under a heavy
     * load.
     */
    private static final long LOG_NANOS = TimeUnit.HOURS.toNanos(1);

    public record Size(long files, long bytes) {}

    /** @param logBytes the size of the log after the snapshot; 0 if the log must not be truncated early */
    public record Sizes(Size snapshot, Size state, long logBytes) {}

    public enum Cause {
        LARGE_SNAPSHOT,
        LONG_LOG
    }

    private final Supplier<Sizes> sizes;
    private final Consumer<Cause> renew;
    private final Executor thread;

    /** Set by the clock thread and cleared by {@link #thread}, whose queue has space for one task of each kind. */
    private final AtomicBoolean queued = new AtomicBoolean();

    /** Clock thread only. */
    private long checkedNanos;

    /** The number of the state's files at the last check. Only {@link #thread} uses this field and the next. */
    private long stateFiles;

    private long logNanos;

    /** @param thread measures the sizes, which reads the disk */
    public EarlySnapshotTrigger(Supplier<Sizes> sizes, Consumer<Cause> renew, Executor thread, long nowNanos) {
        this.sizes = sizes;
        this.renew = renew;
        this.thread = thread;
        this.checkedNanos = nowNanos;
        this.logNanos = nowNanos;
    }

    /**
     * Returns the trigger of a member's snapshots.
     *
     * @param keepsLogShort whether a long log may trigger a snapshot
     */
    public static EarlySnapshotTrigger of(LocalMember member, boolean keepsLogShort, Executor thread) {
        SnapshotCoordinator snapshots = member.group().snapshots();
        EarlySnapshotTrigger trigger = new EarlySnapshotTrigger(
                () -> measure(member.state(), snapshots, keepsLogShort),
                cause -> renew(snapshots, cause),
                thread,
                member.clock().nanoTime());
        trigger.stagger(snapshots.phase());
        return trigger;
    }

    private static Sizes measure(ReplicatedState state, SnapshotCoordinator snapshots, boolean keepsLogShort) {
        LongSummaryStatistics files = snapshots.newestFiles();
        return new Sizes(
                new Size(files.getCount(), files.getSum()),
                new Size(state.tables(), state.sizes().totalBytes()),
                keepsLogShort ? snapshots.laterLogBytes() : 0);
    }

    private static void renew(SnapshotCoordinator snapshots, Cause cause) {
        if (cause == Cause.LONG_LOG) {
            snapshots.saveEarly();
        } else {
            snapshots.renew();
        }
    }

    /**
     * Brings the checks forward by this share of their interval, so that members which have started together don't
     * take their snapshots together. Call it before the first tick.
     */
    public void stagger(double phase) {
        checkedNanos -= (long) (phase * CHECK_INTERVAL_NANOS);
    }

    public void onTick(long nowNanos) {
        if (nowNanos - checkedNanos >= CHECK_INTERVAL_NANOS && queued.compareAndSet(false, true)) {
            checkedNanos = nowNanos;
            thread.execute(() -> {
                queued.set(false);
                checkSizes(sizes.get(), nowNanos);
            });
        }
    }

    private void checkSizes(Sizes now, long nowNanos) {
        boolean isShrinking = now.state().files() < stateFiles - SPARE_FILES;
        stateFiles = now.state().files();
        boolean isOversized = now.snapshot().files() > 2 * stateFiles + SPARE_FILES
                || now.snapshot().bytes() > 2 * now.state().bytes() + SPARE_BYTES;
        if (isOversized && !isShrinking) {
            renew.accept(Cause.LARGE_SNAPSHOT);
        } else if (nowNanos - logNanos >= LOG_NANOS
                && now.logBytes() > now.state().bytes() / 2 + SPARE_LOG_BYTES) {
            logNanos = nowNanos;
            renew.accept(Cause.LONG_LOG);
        }
    }
}
