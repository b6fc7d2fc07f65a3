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
 * Preserves the atomicity of a batch of changes that is so large that it is written to RocksDB in several pieces
 * (invariant I3 in docs/internals/invariants.md).
 *
 * <p>RocksDB may flush between two pieces, and a crash at that point would leave half a command on disk. This class
 * prevents that by using the file {@code CURRENT}, which names the database that the next start opens:
 *
 * <ol>
 *   <li>Before the first piece is written, it creates a checkpoint of the database from hard links, and points
 *       {@code CURRENT} to the checkpoint.
 *   <li>After the last piece has been flushed, it points {@code CURRENT} back to the live database.
 * </ol>
 *
 * <p>If the node crashes between these steps, the next start opens the checkpoint, deletes the partly written database
 * as a leftover, and replays the log. Every release starts in this way, so a member can be downgraded even after such a
 * crash.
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

    /**
     * Prepares to write a batch in pieces. If the disk is nearly full and the heap is large enough for the whole batch,
     * it returns false, and the batch stays in memory. A member with a smaller heap waits for disk space if necessary.
     */
    @Override
    public boolean begin() {
        if (MemoryPlan.ofThisProcess().heapBytes() >= MemoryPlan.FULL.heapBytes() && !fits(SPILL_BYTES)) {
            return false;
        }
        beforePiece(0);
        fallBack();
        return true;
    }

    /**
     * Waits until there is enough disk space, because a failed flush would stop the node. The space must suffice for
     * the piece, its keys, and the rest of the batch.
     */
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

    /**
     * Runs the work unless a batch is only partly written to the database. Returns whether the work was run. Any thread
     * may call this.
     */
    synchronized boolean ifWhole(Runnable work) {
        if (checkpoint == null) {
            work.run();
        }
        return checkpoint == null;
    }
}
