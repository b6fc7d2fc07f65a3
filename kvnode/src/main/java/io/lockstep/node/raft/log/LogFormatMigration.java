package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a {@link RocksLog} to segment files in the same directory. The entries are copied in small steps, so that
 * the member keeps serving requests during the migration. The caller must hold the lock of {@link MigratingLogStore}.
 *
 * <p><b>Why it is safe.</b> RocksDB keeps all entries until the copy is complete, and a starting node ignores the
 * segments as long as {@link RocksLog#isIn} is true. After a crash or a truncation of the log, the copy restarts from
 * the beginning. If the copy fails, for example for lack of disk space, the member keeps using RocksDB until its next
 * start.
 */
final class LogFormatMigration {
    private static final Logger LOG = LoggerFactory.getLogger(LogFormatMigration.class);

    /** A step may copy this many more entries than were just appended, so that the copy catches up. */
    static final int STEP_ENTRIES = 256;

    private static final int STEP_BYTES = 1 << 20;

    private final Path directory;
    private @Nullable SegmentLog copy;

    /** Written under the lock, like {@code note}. The clock thread and status calls read both without it. */
    private volatile boolean ended;

    private volatile String note = "";

    LogFormatMigration(Path directory) {
        this.directory = directory;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns a status to print after the member's name while the migration runs or has failed; otherwise "". */
    String note() {
        return note;
    }

    /** Returns the copy once it is complete. The caller must then delete the old log before it appends again. */
    @Nullable
    SegmentLog step(StoredLog old, int appended, LongSupplier spareBytes) {
        if (ended) {
            return null;
        }
        try {
            requireSpace(copy == null ? old.bytes(old.first() - 1, old.last()) : 0, spareBytes.getAsLong());
            SegmentLog next = copy == null ? SegmentLog.create(directory, old.first(), SegmentLog.SEGMENT_BYTES) : copy;
            copy = next;
            long last = old.last();
            next.append(piece(old, next.last() + 1, last, appended));
            ended = next.last() == last;
            copy = ended ? null : next;
            long percent = 100 * (next.last() - old.first() + 1) / (last - old.first() + 1);
            note = ended ? "" : "is copying its Raft log to the new format: " + percent + " % done";
            return ended ? next : null;
        } catch (IOException e) {
            LOG.warn("the Raft log stays in its slower format until the next start: {}", ExceptionMessages.of(e));
            note = "keeps its Raft log in the slower format until its next start: " + ExceptionMessages.of(e);
            end();
            return null;
        }
    }

    /**
     * Throws if the copy would use so much disk space that it raises the NOSPACE alarm. Each step repeats the check,
     * because the size of the copy is only an estimate, and other data fills the disk too.
     */
    private static void requireSpace(long copyBytes, long spareBytes) throws IOException {
        long needed = copyBytes + SegmentLog.SEGMENT_BYTES;
        if (spareBytes < needed) {
            throw new IOException(
                    "its copy needs at least " + (needed - spareBytes) + " more bytes of free disk space");
        }
    }

    private static List<LogEntry> piece(StoredLog old, long from, long last, int appended) throws IOException {
        List<LogEntry> piece = new ArrayList<>();
        long bytes = 0;
        long maxBytes = STEP_BYTES + old.bytes(last - appended, last);
        for (long index = from; index <= last && piece.size() < appended + STEP_ENTRIES && bytes < maxBytes; index++) {
            LogEntry entry = old.read(index);
            if (entry == null) {
                throw new IOException("entry " + index + " is missing");
            }
            piece.add(entry);
            bytes += LegacyLargeEntryFiles.dataBytes(entry);
        }
        return piece;
    }

    /** Deletes an unfinished copy. The next step starts a new one. */
    void discard() {
        SegmentLog unfinished = copy;
        copy = null;
        try {
            if (unfinished != null) {
                unfinished.close();
                SegmentLog.delete(directory);
            }
        } catch (IOException e) {
            LOG.warn("an unfinished copy of the Raft log can't be deleted: {}", ExceptionMessages.of(e));
        }
    }

    /** Discards an unfinished copy, and starts no other. */
    void end() {
        ended = true;
        discard();
    }
}
