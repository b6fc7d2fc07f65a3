package io.lockstep.node.state.storage;

import io.lockstep.proto.file.FreeSpace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one batch of commands, overlaid on the database so that each command sees the changes of earlier ones.
 * The batch becomes one atomic write. A command that is rejected halfway is undone row by row. A batch that outgrows its
 * memory is <i>spilled</i>: see {@link SpilledBatch}.
 *
 * <p>Apply thread only. No other thread changes {@link ColumnFamily#CURRENT}, so the cached rows of that family stay valid.
 */
public final class ApplyBatch implements RowReader {
    /** Marks a deleted row. It is compared by identity, so it differs even from an empty value. */
    static final byte[] DELETED = new byte[0];

    /** What a row counts in addition to its key and value. It decides outcomes; the real overhead is twice as much. */
    public static final int ROW_OVERHEAD_BYTES = 64;

    /** How much {@link #forEachRow} reads at a time. */
    private static final int CHUNK_BYTES = 1 << 20;

    /** @param before the row's earlier change in memory, or null if there was none */
    record Undo(ColumnFamily family, byte[] key, byte @Nullable [] before) {
        void applyTo(RowChanges changes) {
            if (before == null) {
                changes.of(family).remove(key);
            } else {
                changes.of(family).put(key, before);
            }
        }
    }

    private final Database database;
    private final long pieceBytes;
    private final SpillGuard guard;
    private final RowChanges changes = new RowChanges();
    private final MetaRowCache metaRows = new MetaRowCache();
    private final Deque<Undo> undo = new ArrayDeque<>();
    private final List<SstIngestWriter> sortedRows = new ArrayList<>();
    private @Nullable SpilledBatch spilled;
    private long sizeBytes;
    private long commandBytes;

    /** The size of the rows that were changed since the last piece, and the current command's part of that. */
    private long heldBytes;

    private long commandHeldBytes;

    /** Creates a batch that stays in memory until it is written. */
    public ApplyBatch(Database database) {
        this(database, Long.MAX_VALUE, () -> false);
    }

    /** Creates a batch that is written in pieces if it exceeds {@code pieceBytes}. */
    public ApplyBatch(Database database, long pieceBytes, SpillGuard guard) {
        this.database = database;
        this.pieceBytes = pieceBytes;
        this.guard = guard;
    }

    /** Returns the state without the changes of this batch. The reader is valid until the next change. */
    public RowReader written() {
        return spilled == null ? database : spilled.beforeBatch();
    }

    /** Whether the batch has outgrown its memory. Callers must then keep nothing on the heap for each change. */
    public boolean isSpilled() {
        return spilled != null;
    }

    /** Whether the disk has space for so many bytes of new files, and for the flush that ingesting them may cause. */
    public boolean hasDiskSpaceFor(long bytes) {
        return FreeSpace.fits(database.directory(), database.memtableBytes() + bytes);
    }

    /** Returns an empty journal, which the caller must close. */
    public KeyJournal newJournal() {
        return new KeyJournal(database.directory());
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        byte[] changed = changes.of(family).get(key);
        if (changed != null) {
            return changed == DELETED ? null : changed;
        }
        return family == ColumnFamily.CURRENT ? database.current(key) : database.get(family, key);
    }

    @Override
    public byte @Nullable [] getFrequent(byte[] key) {
        byte[] changed = changes.of(ColumnFamily.META).get(key);
        byte[] value = changed != null ? changed : metaRows.get(key, database);
        return value == DELETED ? null : value;
    }

    @Override
    public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        NavigableMap<byte[], byte[]> changed = changes.of(family);
        if (changed.isEmpty()) {
            return database.cursor(family, from, to);
        }
        NavigableMap<byte[], byte[]> inRange =
                to == null ? changed.tailMap(from, true) : changed.subMap(from, true, to, false);
        return new OverlayCursor(inRange, to, database.cursor(family, from, to));
    }

    /**
     * Visits the rows of {@code [from, to)} as long as the visitor returns true. Unlike with a cursor, the visitor may
     * change the batch, except for the rows that it has yet to visit.
     *
     * @return false if the visitor has ended the scan
     */
    public boolean forEachRow(
            ColumnFamily family, byte[] from, byte @Nullable [] to, BiPredicate<byte[], byte[]> visitor) {
        for (byte[] next = from; next != null; ) {
            List<Map.Entry<byte[], byte[]>> chunk = new ArrayList<>();
            try (Cursor rows = cursor(family, next, to)) {
                for (long bytes = 0; rows.valid() && bytes < CHUNK_BYTES; rows.next()) {
                    Map.Entry<byte[], byte[]> row = Map.entry(rows.key(), rows.value());
                    chunk.add(row);
                    bytes += rowBytes(row.getKey(), row.getValue());
                }
                next = rows.valid() ? rows.key() : null;
            }
            for (Map.Entry<byte[], byte[]> row : chunk) {
                if (!visitor.test(row.getKey(), row.getValue())) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Opens a cursor for a long scan that should not fill the block cache.
     *
     * @throws IllegalStateException if the batch has changed this family, because the cursor would miss those changes
     */
    public Cursor longScan(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        if (!changes.of(family).isEmpty()) {
            throw new IllegalStateException("scanning a large range needs an empty write batch");
        }
        return database.longScan(family, from, to);
    }

    /**
     * Returns a writer for more rows than fit into memory. The rows become visible when the batch is written, in
     * the order of these calls. That also closes the writer.
     */
    public SstIngestWriter newIngestWriter(ColumnFamily family) {
        SstIngestWriter writer = new SstIngestWriter(database, family);
        sortedRows.add(writer);
        return writer;
    }

    /** Deletes the stored rows of {@code [from, to)}. They stay visible until the batch is written. */
    public void deleteRange(ColumnFamily family, byte[] from, byte[] to) {
        changes.deleteRange(family, from, to);
    }

    /** Deletes the rows of {@code [from, to)} one by one. Unlike after {@link #deleteRange}, the family can be spilled. */
    public void deleteEach(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        forEachRow(family, from, to, (key, value) -> {
            delete(family, key);
            return true;
        });
    }

    /**
     * Returns whether the batch must be written before the next command, which would otherwise miss some changes. A
     * spilled batch must be written too, so that it delays backups no longer than necessary.
     */
    public boolean mustBeWritten() {
        return changes.deletesRanges() || !sortedRows.isEmpty() || spilled != null;
    }

    public void put(ColumnFamily family, byte[] key, byte[] value) {
        change(family, key, value);
    }

    public void delete(ColumnFamily family, byte[] key) {
        change(family, key, DELETED);
    }

    /**
     * Deletes a row that this batch has changed, which a range deletion or {@link SstIngestWriter} would miss. Returns
     * whether there was one. An open cursor may continue.
     */
    public boolean deleteIfChanged(ColumnFamily family, byte[] key) {
        boolean changed = changes.of(family).containsKey(key);
        if (changed) {
            delete(family, key);
        }
        return changed;
    }

    private void change(ColumnFamily family, byte[] key, byte[] value) {
        byte[] before = changes.of(family).put(key, value);
        undo.push(new Undo(family, key, before));
        int bytes = rowBytes(key, value);
        count(bytes);
        heldBytes += bytes;
        commandHeldBytes += bytes;
        // Key counts are also computed while a database is opened, when no guard may begin.
        if (heldBytes > pieceBytes && family != ColumnFamily.KEY_COUNTS) {
            spill();
        }
    }

    static int rowBytes(byte[] key, byte[] value) {
        return key.length + value.length + ROW_OVERHEAD_BYTES;
    }

    private void spill() {
        if (spilled == null && guard.begin()) {
            spilled = new SpilledBatch(database, metaRows);
        }
        if (spilled != null) {
            guard.beforePiece(heldBytes);
            spilled.writePiece(changes, undo, heldBytes);
        }
        heldBytes = 0;
        commandHeldBytes = 0;
    }

    /** Adds to the size of the current command, for memory that it holds outside this batch. */
    public void count(int bytes) {
        sizeBytes += bytes;
        commandBytes += bytes;
    }

    /** Returns the size of the current command's changes. Those that did not fit into memory exceed every limit. */
    public long commandBytes() {
        return sortedRows.isEmpty() ? commandBytes : Long.MAX_VALUE;
    }

    /** Returns the size of all changes in this batch. */
    public long sizeBytes() {
        long bytes = sizeBytes;
        for (SstIngestWriter writer : sortedRows) { // not a stream, because this runs after every command
            bytes += writer.sizeBytes();
        }
        return bytes;
    }

    /** Commits the current command's changes to this batch. Further changes belong to the next command. */
    public void commitCommand() {
        if (spilled != null) {
            spilled.commitCommand();
        }
        undo.clear();
        commandBytes = 0;
        commandHeldBytes = 0;
    }

    /** Rolls back the current command's changes. */
    public void rollBackCommand() {
        undo.forEach(row -> row.applyTo(changes));
        if (spilled != null) {
            spilled.rollBackCommand();
        }
        sizeBytes -= commandBytes;
        heldBytes -= commandHeldBytes;
        forgetRanges();
        commitCommand();
    }

    private void forgetRanges() {
        changes.forgetRanges();
        sortedRows.forEach(SstIngestWriter::close);
        sortedRows.clear();
    }

    /** Writes all changes atomically, and empties the batch. */
    public void write() {
        if (!sortedRows.isEmpty()) {
            ingest();
        }
        changes.write(database, metaRows, heldBytes);
        if (spilled != null) {
            guard.end();
        }
        discard();
    }

    private void ingest() {
        boolean ingestsCurrent = sortedRows.stream().anyMatch(writer -> writer.family() == ColumnFamily.CURRENT);
        if (ingestsCurrent) {
            database.flush(); // the ingested rows are durable at once, so the rows that they hide must be too
        }
        sortedRows.forEach(SstIngestWriter::ingest);
        if (ingestsCurrent) {
            try (RowCache.Write write = database.rowCache().newWrite()) {
                write.forgetAll();
            }
        }
    }

    /** Empties the batch and releases its files. Pieces that are written stay, so the database must be closed next. */
    public void discard() {
        if (spilled != null) {
            spilled.close();
            spilled = null;
        }
        changes.clear();
        forgetRanges();
        commitCommand();
        sizeBytes = 0;
        heldBytes = 0;
    }
}
