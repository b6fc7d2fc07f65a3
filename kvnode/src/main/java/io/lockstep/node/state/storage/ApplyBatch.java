package io.lockstep.node.state.storage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one batch of commands, overlaid on the database so that each command sees the changes of earlier ones.
 * The batch becomes one atomic write. A command that is rejected halfway is undone row by row.
 *
 * <p>Apply thread only. No other thread changes {@link ColumnFamily#CURRENT}, so the cached rows of that family stay valid.
 */
public final class ApplyBatch implements RowReader {
    /** Marks a deleted row. It is compared by identity, so it differs even from an empty value. */
    static final byte[] DELETED = new byte[0];

    /** The memory that a row needs in addition to its key and value: tree node, arrays and undo entry. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    private record Undo(ColumnFamily family, byte[] key, byte @Nullable [] before) {}

    /** A deletion of {@code [from, to)}. Rows that the same batch puts into the range survive. */
    private record DeletedRange(ColumnFamily family, byte[] from, byte[] to) {}

    private final Database database;
    private final Map<ColumnFamily, NavigableMap<byte[], byte[]>> changes = new EnumMap<>(ColumnFamily.class);
    private final RowCache recent;
    private final MetaRowCache frequent = new MetaRowCache();

    private final Deque<Undo> undo = new ArrayDeque<>();
    private final List<DeletedRange> deletedRanges = new ArrayList<>();
    private final List<SstIngestWriter> sortedRows = new ArrayList<>();
    private long sizeBytes;
    private long commandBytes;

    public ApplyBatch(Database database) {
        this.database = database;
        this.recent = database.recent();
        for (ColumnFamily family : ColumnFamily.values()) {
            changes.put(family, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    /** Returns the state without the changes of this batch. */
    public RowReader written() {
        return database;
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        byte[] changed = changesOf(family).get(key);
        if (changed != null) {
            return changed == DELETED ? null : changed;
        }
        return family == ColumnFamily.CURRENT ? database.current(key) : database.get(family, key);
    }

    @Override
    public byte @Nullable [] getFrequent(byte[] key) {
        byte[] changed = changesOf(ColumnFamily.META).get(key);
        byte[] value = changed != null ? changed : frequent.get(key, database);
        return value == DELETED ? null : value;
    }

    @Override
    public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        NavigableMap<byte[], byte[]> changed = changesOf(family);
        if (changed.isEmpty()) {
            return database.cursor(family, from, to);
        }
        NavigableMap<byte[], byte[]> inRange =
                to == null ? changed.tailMap(from, true) : changed.subMap(from, true, to, false);
        return new OverlayCursor(inRange, to, database.cursor(family, from, to));
    }

    /**
     * Opens a cursor for a long scan that should not fill the block cache.
     *
     * @throws IllegalStateException if the batch has changed this family, because the cursor would miss those changes
     */
    public Cursor longScan(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        if (!changesOf(family).isEmpty()) {
            throw new IllegalStateException("scanning a large range needs an empty write batch");
        }
        return database.longScan(family, from, to);
    }

    /**
     * Returns a writer for more rows than fit into memory. The rows become visible when the batch is written, in
     * the order of these calls. That also closes the writer.
     */
    public SstIngestWriter newSortedRows(ColumnFamily family) {
        SstIngestWriter rows = new SstIngestWriter(database, family);
        sortedRows.add(rows);
        return rows;
    }

    /** Deletes the stored rows of {@code [from, to)}. They stay visible until the batch is written. */
    public void deleteRange(ColumnFamily family, byte[] from, byte[] to) {
        deletedRanges.add(new DeletedRange(family, from, to));
    }

    /** Returns whether the batch must be written before the next command, which would otherwise miss some changes. */
    public boolean mustBeWritten() {
        return !deletedRanges.isEmpty() || !sortedRows.isEmpty();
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
        boolean changed = changesOf(family).containsKey(key);
        if (changed) {
            delete(family, key);
        }
        return changed;
    }

    private void change(ColumnFamily family, byte[] key, byte[] value) {
        byte[] before = changesOf(family).put(key, value);
        undo.push(new Undo(family, key, before));
        count(key.length + value.length + ROW_OVERHEAD_BYTES);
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
        for (SstIngestWriter rows : sortedRows) { // not a stream, because this runs after every command
            bytes += rows.sizeBytes();
        }
        return bytes;
    }

    /** Commits the current command's changes to this batch. Further changes belong to the next command. */
    public void commitCommand() {
        undo.clear();
        commandBytes = 0;
    }

    /** Rolls back the current command's changes. */
    public void rollBackCommand() {
        while (!undo.isEmpty()) {
            Undo last = undo.pop();
            if (last.before() == null) {
                changesOf(last.family()).remove(last.key());
            } else {
                changesOf(last.family()).put(last.key(), last.before());
            }
        }
        sizeBytes -= commandBytes;
        commandBytes = 0;
        forgetRanges();
    }

    private void forgetRanges() {
        deletedRanges.clear();
        sortedRows.forEach(SstIngestWriter::close);
        sortedRows.clear();
    }

    /** Writes all changes atomically, and empties the batch. */
    public void write() {
        TombstoneRanges deleted = database.deleted();
        NavigableMap<byte[], byte[]> current = changesOf(ColumnFamily.CURRENT);
        current.forEach((key, value) -> {
            if (value != DELETED) {
                deleted.beforePut(key);
            }
        });
        boolean ingestsCurrent = sortedRows.stream().anyMatch(rows -> rows.family() == ColumnFamily.CURRENT);
        if (ingestsCurrent) {
            database.flush(); // the ingested rows are durable at once, so the rows that they hide must be too
        }
        sortedRows.forEach(SstIngestWriter::ingest);
        try (MutationBatch mutations = new MutationBatch(database, Math.toIntExact(sizeBytes))) {
            deletedRanges.forEach(range -> mutations.deleteRange(range.family(), range.from(), range.to()));
            changes.forEach((family, rows) -> rows.forEach((key, value) -> {
                if (value == DELETED) {
                    mutations.delete(family, key);
                } else {
                    mutations.put(family, key, value);
                }
            }));
            database.write(mutations);
        }
        if (mustBeWritten()) {
            frequent.clear();
        }
        changesOf(ColumnFamily.META).forEach(frequent::written);
        List<DeletedRange> ofCurrent = deletedRanges.stream()
                .filter(range -> range.family() == ColumnFamily.CURRENT)
                .toList();
        try (RowCache.Write write = recent.newWrite()) {
            if (ingestsCurrent || !ofCurrent.isEmpty()) {
                write.forgetAll();
            }
            current.forEach((key, value) -> write.put(key, value == DELETED ? null : value));
        }
        ofCurrent.forEach(range -> deleted.afterDeleteRange(range.from(), range.to(), recent.writes()));
        current.forEach((key, value) -> {
            if (value == DELETED) {
                deleted.afterDelete(key, recent.writes());
            }
        });
        changes.values().forEach(Map::clear);
        forgetRanges();
        undo.clear();
        sizeBytes = 0;
        commandBytes = 0;
    }

    private NavigableMap<byte[], byte[]> changesOf(ColumnFamily family) {
        NavigableMap<byte[], byte[]> rows = changes.get(family);
        if (rows == null) {
            throw new IllegalStateException("no such column family: " + family);
        }
        return rows;
    }
}
