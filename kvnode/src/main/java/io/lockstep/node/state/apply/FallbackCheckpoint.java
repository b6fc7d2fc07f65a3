package io.lockstep.node.state.apply;

import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.SpillGuard;
import io.lockstep.proto.file.FreeSpace;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a batch atomic that is written in pieces (invariant I3).
 *
 * <p>RocksDB may flush between two pieces, and a crash would then leave half a command. So before the first piece, the
 * database is hard-linked into a checkpoint, and {@code CURRENT} names that one. Once the last piece is flushed,
 * {@code CURRENT} names the live database again. A start in between opens the checkpoint, deletes the other database as
 * a leftover, and replays the log. Every release does that, so a member can be downgraded even after such a crash.
 */
final class FallbackCheckpoint implements SpillGuard {
    /** The disk space for the pieces of a client's largest command, and for their keys. */
    private static final long SPILL_BYTES = 128 << 20;

    private final Database database;
    private final StateDirectory directory;

    /** Guarded by this. The apply thread sets it; threads that take snapshots or checkpoints read it. */
    private @Nullable Path checkpoint;

    FallbackCheckpoint(Database database, StateDirectory directory) {
        this.database = database;
        this.directory = directory;
    }

    /** On a full disk the batch stays in memory: it may fit there, whereas a failed flush stops the node. */
    @Override
    public synchronized boolean begin() {
        if (!FreeSpace.fits(database.directory(), database.memtableBytes() + SPILL_BYTES)) {
            return false;
        }
        Path target = directory.nextDatabase();
        checkpoint = target;
        database.checkpoint(target);
        directory.sync();
        directory.makeCurrent(target);
        return true;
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
