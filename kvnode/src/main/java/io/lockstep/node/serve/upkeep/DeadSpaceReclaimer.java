package io.lockstep.node.serve.upkeep;

import io.lockstep.node.state.apply.StateSizes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Reclaims the disk space of data that can no longer be read, before that data fills the quota.
 *
 * <p><b>Problem.</b> RocksDB's files keep compacted history and overwritten rows until the files are merged. A merge is
 * postponed until it would free about as many bytes as it rewrites. Without this class, writes could therefore be
 * refused when live data takes up only half of the quota.
 *
 * <p><b>Rule.</b> All files are rewritten when the state reaches 85 % of the quota. They are rewritten again whenever
 * the state has used up half of the space that was free after the last rewrite. For example, if a rewrite shrinks the
 * state to 80 % of the quota, the next rewrite starts at 90 %.
 *
 * <p>A rewrite takes time, so the bytes that it may free do not count against the quota until it has finished.
 * Memtables never count against the quota, because they can be many times larger than the files that they are flushed
 * to, and because a rewrite flushes them.
 *
 * <p><b>Bounds.</b> A new rewrite starts only after the state has grown by 1/32 of the quota, or after that much
 * history has been compacted. Between rewrites, the files exceed the quota by less than that amount. During a rewrite,
 * they may exceed the quota by a quarter of the quota plus the contents of the memtables.
 */
public final class DeadSpaceReclaimer {
    private static final double FIRST_SHARE = 0.85;
    private static final int STEPS_PER_QUOTA = 32;
    private static final int MOST_UNCOUNTED_PART = 4;

    private final long quotaBytes;
    private final Supplier<Future<?>> rewrite;

    /**
     * Guarded by this, like the next field: both the maintenance thread and a defragmenting thread measure the state.
     */
    private Future<?> rewriting = CompletableFuture.completedFuture(null);
    /** The smallest size since the last rewrite began; 0 before the first. */
    private long smallestBytes;

    /** @param rewrite starts to rewrite all files, and does not block */
    public DeadSpaceReclaimer(long quotaBytes, Supplier<Future<?>> rewrite) {
        this.quotaBytes = quotaBytes;
        this.rewrite = rewrite;
    }

    /**
     * Starts a rewrite if one is due, and returns the size that counts against the quota.
     *
     * @param spareBytes how much of the disk may be used before writes are refused
     */
    public synchronized long counted(Supplier<StateSizes> measure, long spareBytes) {
        boolean mayStart = quotaBytes > 0 && rewriting.isDone(); // first, so that the sizes include its effect
        StateSizes sizes = measure.get();
        smallestBytes = Math.min(smallestBytes, sizes.totalBytes());
        if (mayStart && isDue(sizes, spareBytes)) {
            smallestBytes = sizes.totalBytes();
            rewriting = rewrite.get();
        }
        return Math.max(0, sizes.fileBytes() - Math.min(sizes.freeableBytes(), quotaBytes / MOST_UNCOUNTED_PART));
    }

    private boolean isDue(StateSizes sizes, long spareBytes) {
        long total = sizes.totalBytes();
        long step = Math.max(1, quotaBytes / STEPS_PER_QUOTA);
        if (total >= quotaBytes) {
            return sizes.freeableBytes() + sizes.memoryBytes() >= step;
        }
        // Writes still work, so a rewrite must not risk the alarm for a full disk.
        return total >= FIRST_SHARE * quotaBytes
                && total - smallestBytes >= Math.max(step, quotaBytes - total)
                && spareBytes >= total;
    }
}
