package io.lockstep.node.state.apply;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.SpillGuard;
import io.lockstep.node.state.storage.StorageException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a batch atomic that is written in pieces (invariant I3).
 *
 * <p>RocksDB may flush between two pieces, and a crash would then leave half a command. So before the first piece, the
 * database is hard-linked into a checkpoint, and {@code CURRENT} names that one. Once the last piece is flushed,
 * {@code CURRENT} names the live database again. A start in between opens the checkpoint, deletes the other database as
 * a leftover, and replays the log. Every release does that, so a member can be downgraded even after such a crash.
 */
final class FallbackCheckpoint implements SpillGuard {
    private static final Logger LOG = LoggerFactory.getLogger(FallbackCheckpoint.class);
    private static final long RECHECK_MILLIS = 200;

    /** The disk space for the pieces of a client's largest command, and for their keys. */
    private static final long SPILL_BYTES = 128 << 20;

    private final Database database;
    private final StateDirectory directory;
    private final LongPredicate diskFits;

    /** Opened by the thread that closes the state, and awaited by the apply thread. */
    private final CountDownLatch closing = new CountDownLatch(1);

    /** Guarded by this. The apply thread sets it; threads that take snapshots or checkpoints read it. */
    private @Nullable Path checkpoint;

    FallbackCheckpoint(Database database, StateDirectory directory, LongPredicate diskFits) {
        this.diskFits = diskFits;
        this.database = database;
        this.directory = directory;
    }

    /** On a nearly full disk, the batch stays in a heap that can hold it. A smaller member waits for space if it must. */
    @Override
    public boolean begin() {
        if (MemoryPlan.ofThisProcess().heapBytes() >= MemoryPlan.FULL.heapBytes() && !fits(SPILL_BYTES)) {
            return false;
        }
        beforePiece(0);
        fallBack();
        return true;
    }

    /** Waits, because a failed flush stops the node. The space is for the piece, its keys, and the rest of the batch. */
    @Override
    public void beforePiece(long bytes) {
        if (fits(3 * bytes)) {
            return;
        }
        LOG.warn(
                "a large command waits for disk space: free {} MiB on the disk of {}",
                SPILL_BYTES >> 20,
                database.directory());
        while (!fits(3 * bytes)) {
            if (Uninterruptibles.awaitUninterruptibly(closing, RECHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new StorageException("the node stopped while a large command waited for disk space");
            }
        }
    }

    private boolean fits(long bytes) {
        return diskFits.test(database.memtableBytes() + bytes);
    }

    /** Makes a wait for disk space fail, so that the state can close. Any thread. */
    void stopWaiting() {
        closing.countDown();
    }

    private synchronized void fallBack() {
        Path target = directory.nextDatabase();
        checkpoint = target;
        database.checkpoint(target);
        database.corruptionMarker().copyTo(target);
        directory.sync();
        directory.makeCurrent(target);
    }

    @Override
    public synchronized void end() {
        database.flush();
        directory.makeCurrent(database.directory());
        StateDirectory.delete(Objects.requireNonNull(checkpoint));
        checkpoint = null;
    }

    /** Runs the work unless the database holds a part of a batch, and returns whether it did. Any thread. */
    synchronized boolean ifWhole(Runnable work) {
        if (checkpoint == null) {
            work.run();
        }
        return checkpoint == null;
    }
}
