package io.lockstep.node.state.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Unwritten changes of rows, which become one write to the database and to its caches. Apply thread only. */
final class RowChanges {
    /** A deletion of {@code [from, to)}. Rows that the same write puts into the range survive. */
    private record DeletedRange(ColumnFamily family, byte[] from, byte[] to) {}

    private final Map<ColumnFamily, NavigableMap<byte[], byte[]>> rows = new EnumMap<>(ColumnFamily.class);
    private final List<DeletedRange> deletedRanges = new ArrayList<>();

    RowChanges() {
        for (ColumnFamily family : ColumnFamily.values()) {
            rows.put(family, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    /** Returns a family's changed rows, for reading and changing. A deleted row is {@link ApplyBatch#DELETED}. */
    NavigableMap<byte[], byte[]> of(ColumnFamily family) {
        return Objects.requireNonNull(rows.get(family));
    }

    void deleteRange(ColumnFamily family, byte[] from, byte[] to) {
        deletedRanges.add(new DeletedRange(family, from, to));
    }

    boolean deletesRanges() {
        return !deletedRanges.isEmpty();
    }

    boolean deletesRangeOf(ColumnFamily family) {
        return deletedRanges.stream().anyMatch(range -> range.family() == family);
    }

    void forgetRanges() {
        deletedRanges.clear();
    }

    /** Moves a family's rows to changes that have none of it. Open cursors keep seeing them. */
    void moveTo(RowChanges target, ColumnFamily family) {
        NavigableMap<byte[], byte[]> empty = target.of(family);
        target.rows.put(family, of(family));
        rows.put(family, empty);
    }

    void clear() {
        rows.values().forEach(Map::clear);
        forgetRanges();
    }

    /** Writes the changes atomically. */
    void write(Database database, MetaRowCache metaRows, long expectedBytes) {
        of(ColumnFamily.CURRENT).forEach((key, value) -> {
            if (value != ApplyBatch.DELETED) {
                database.tombstoneRanges().beforePut(key);
            }
        });
        try (MutationBatch mutations = new MutationBatch(database, Math.toIntExact(expectedBytes))) {
            deletedRanges.forEach(range -> mutations.deleteRange(range.family(), range.from(), range.to()));
            rows.forEach((family, changed) -> changed.forEach((key, value) -> {
                if (value == ApplyBatch.DELETED) {
                    mutations.delete(family, key);
                } else {
                    mutations.put(family, key, value);
                }
            }));
            database.write(mutations);
        }
        if (deletesRanges()) {
            metaRows.clear();
        }
        of(ColumnFamily.META).forEach(metaRows::written);
        updateCaches(database.rowCache(), database.tombstoneRanges());
    }

    private void updateCaches(RowCache rowCache, TombstoneRanges tombstoneRanges) {
        NavigableMap<byte[], byte[]> current = of(ColumnFamily.CURRENT);
        List<DeletedRange> ofCurrent = deletedRanges.stream()
                .filter(range -> range.family() == ColumnFamily.CURRENT)
                .toList();
        try (RowCache.Write write = rowCache.newWrite()) {
            if (!ofCurrent.isEmpty()) {
                write.forgetAll();
            }
            current.forEach((key, value) -> write.put(key, value == ApplyBatch.DELETED ? null : value));
        }
        ofCurrent.forEach(range -> tombstoneRanges.afterDeleteRange(range.from(), range.to(), rowCache.writes()));
        current.forEach((key, value) -> {
            if (value == ApplyBatch.DELETED) {
                tombstoneRanges.afterDelete(key, rowCache.writes());
            }
        });
    }
}
