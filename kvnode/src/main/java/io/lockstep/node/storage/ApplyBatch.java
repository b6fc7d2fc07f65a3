package io.lockstep.node.storage;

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
 * What the commands of one batch changed, laid over the database, so that each command sees those before it. The whole
 * becomes one write. A command that turns out to be refusable only while it runs is taken back row by row.
 *
 * <p>Apply thread only. The rows of {@link Family#CURRENT} change by this thread's hand alone, so what it knows of them stays
 * true.
 */
public final class ApplyBatch implements Reader {
    /** Compared by identity; distinct from every value, empty ones too. */
    static final byte[] DELETED = new byte[0];

    /** What a row costs beside its key and value: tree node, arrays, undo entry. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    private record Undo(Family family, byte[] key, byte @Nullable [] before) {}

    /** No row of {@code [from, to)} is there after the write but those that the batch puts. */
    private record DeletedRange(Family family, byte[] from, byte[] to) {}

    private final Database database;
    private final Map<Family, NavigableMap<byte[], byte[]>> changes = new EnumMap<>(Family.class);
    private final RecentRows recent;

    private final Deque<Undo> undo = new ArrayDeque<>();
    private final List<DeletedRange> deletedRanges = new ArrayList<>();
    private final List<SortedRows> sortedRows = new ArrayList<>();
    private long sizeBytes;
    private long commandBytes;

    public ApplyBatch(Database database) {
        this.database = database;
        this.recent = database.recent();
        for (Family family : Family.values()) {
            changes.put(family, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    /** The state without what this batch changes. */
    public Reader written() {
        return database;
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        byte[] changed = changesOf(family).get(key);
        if (changed != null) {
            return changed == DELETED ? null : changed;
        }
        return family == Family.CURRENT
                ? recent.get(key, recent.writes(), wanted -> database.get(family, wanted))
                : database.get(family, key);
    }

    @Override
    public Cursor cursor(Family family, byte[] from, byte @Nullable [] to) {
        NavigableMap<byte[], byte[]> changed = changesOf(family);
        if (changed.isEmpty()) {
            return database.cursor(family, from, to);
        }
        NavigableMap<byte[], byte[]> inRange =
                to == null ? changed.tailMap(from, true) : changed.subMap(from, true, to, false);
        return new OverlayCursor(inRange, to, database.cursor(family, from, to));
    }

    /**
     * For a walk over much that is not read again soon, by a command that finds the batch empty.
     *
     * @throws IllegalStateException the batch holds rows, which such a walk does not see
     */
    public Cursor longWalk(Family family, byte[] from, byte @Nullable [] to) {
        if (!changesOf(family).isEmpty()) {
            throw new IllegalStateException("a long walk needs an empty batch");
        }
        return database.longWalk(family, from, to);
    }

    /** Rows that are too many for memory; closed by the batch. Nobody sees them before the write. */
    public SortedRows newSortedRows(Family family) {
        SortedRows rows = new SortedRows(database, family);
        sortedRows.add(rows);
        return rows;
    }

    /** Deletes all rows of {@code [from, to)} that are written; they are seen until the write. */
    public void deleteRange(Family family, byte[] from, byte[] to) {
        deletedRanges.add(new DeletedRange(family, from, to));
    }

    /** Whether a command has changed what the next one would not see: the batch must be written before it. */
    public boolean mustBeWritten() {
        return !deletedRanges.isEmpty() || !sortedRows.isEmpty();
    }

    public void put(Family family, byte[] key, byte[] value) {
        change(family, key, value);
    }

    public void delete(Family family, byte[] key) {
        change(family, key, DELETED);
    }

    private void change(Family family, byte[] key, byte[] value) {
        byte[] before = changesOf(family).put(key, value);
        undo.push(new Undo(family, key, before));
        int bytes = key.length + value.length + ROW_OVERHEAD_BYTES;
        sizeBytes += bytes;
        commandBytes += bytes;
    }

    /** Bytes that the command under way has changed. */
    public long commandBytes() {
        return commandBytes;
    }

    /** Bytes that this batch changes. */
    public long sizeBytes() {
        long bytes = sizeBytes;
        for (SortedRows rows : sortedRows) { // no stream: this runs after every command
            bytes += rows.sizeBytes();
        }
        return bytes;
    }

    /** The command under way stands: what follows belongs to the next one. */
    public void keepCommand() {
        undo.clear();
        commandBytes = 0;
    }

    /** Takes back what the command under way changed. */
    public void dropCommand() {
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
        sortedRows.forEach(SortedRows::close);
        sortedRows.clear();
    }

    /** Writes everything in one piece and starts anew. */
    public void write() {
        DeletedStretches deleted = database.deleted();
        NavigableMap<byte[], byte[]> current = changesOf(Family.CURRENT);
        current.forEach((key, value) -> {
            if (value != DELETED) {
                deleted.beforePut(key);
            }
        });
        sortedRows.forEach(SortedRows::bringIn);
        try (Mutations mutations = database.newMutations()) {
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
        List<DeletedRange> ofCurrent = deletedRanges.stream()
                .filter(range -> range.family() == Family.CURRENT)
                .toList();
        try (RecentRows.Write write = recent.newWrite()) {
            if (!ofCurrent.isEmpty()) {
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

    private NavigableMap<byte[], byte[]> changesOf(Family family) {
        NavigableMap<byte[], byte[]> rows = changes.get(family);
        if (rows == null) {
            throw new IllegalStateException("no such family: " + family);
        }
        return rows;
    }
}
