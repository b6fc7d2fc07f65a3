package io.lockstep.node.state.storage;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs RocksDB's manual compactions, and cancels one before it fills the disk. This package calls RocksDB's compactions
 * <i>merges</i>, to distinguish them from the compaction of history.
 *
 * <p>A merge writes its new tables before it deletes the old ones. If the disk gets full, RocksDB refuses all later
 * writes, and the node stops. The space that a merge needs is not known in advance, and a merge of mostly deleted rows
 * must be able to run on a nearly full disk. So a thread watches the disk meanwhile. A cancelled merge leaves nothing
 * behind.
 */
final class ManualCompactionRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ManualCompactionRunner.class);

    /** Enough to flush all memtables. If less than twice this is free, a merge may use half. */
    private static final long KEPT_FREE_BYTES = 128 << 20;

    private static final long CHECK_MILLIS = 10;

    private final LongSupplier freeBytes;

    /** Set by the thread that closes or replaces the database; read by the merging and the watching threads. */
    private volatile boolean ended;

    interface Merge {
        void run(CompactRangeOptions how) throws RocksDBException;
    }

    ManualCompactionRunner(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /** Blocks. Returns false if the merge was cancelled for lack of space. */
    boolean run(BottommostLevelCompaction ofLastLevel, Merge merge) throws RocksDBException {
        long free = freeBytes.getAsLong();
        CountDownLatch done = new CountDownLatch(1);
        try (CompactRangeOptions how = new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setAllowWriteStall(false)
                .setBottommostLevelCompaction(ofLastLevel)
                .setCanceled(ended)) {
            Thread watcher =
                    new Thread(() -> watch(how, Math.min(KEPT_FREE_BYTES, free / 2), done), "lockstep-merge-space");
            watcher.setDaemon(true);
            watcher.start();
            try {
                merge.run(how);
                return true;
            } catch (RocksDBException e) {
                // RocksDB also reports a cancelled merge as an exception.
                if (!how.canceled()) {
                    throw e;
                }
                if (!ended) {
                    LOG.warn(
                            "the space of compacted data is not freed: rewriting the state's files needs more than"
                                    + " the {} bytes that are free; enlarge the disk, then run \"kv defrag\"",
                            free);
                }
                return ended;
            } finally {
                done.countDown();
                Uninterruptibles.joinUninterruptibly(watcher); // it must not touch the options once they are closed
            }
        }
    }

    private void watch(CompactRangeOptions how, long keptBytes, CountDownLatch done) {
        while (!Uninterruptibles.awaitUninterruptibly(done, CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
            if (ended || freeBytes.getAsLong() < keptBytes) {
                how.setCanceled(true);
            }
        }
    }

    /** Returns whether a merge that can't be cancelled may start, if it writes about this much. */
    boolean mayWrite(long bytes) {
        return !ended && bytes < freeBytes.getAsLong() / 4;
    }

    /** Cancels the running merges, and all later ones. */
    void end() {
        ended = true;
    }
}
