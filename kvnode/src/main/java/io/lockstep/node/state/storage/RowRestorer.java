package io.lockstep.node.state.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Copies rows back from a snapshot, in bounded memory. Most rows of a large command are new or adjacent, so a cursor
 * over sorted keys finds them much faster than a lookup for each. Apply thread only.
 */
final class RowRestorer {
    private static final long PIECE_BYTES = 1 << 20;

    private final Database database;
    private final MetaRowCache metaRows;
    private final Snapshot snapshot;
    private final Map<ColumnFamily, List<byte[]>> keys = new EnumMap<>(ColumnFamily.class);
    private final RowChanges piece = new RowChanges();
    private long keyBytes;
    private long pieceBytes;

    RowRestorer(Database database, MetaRowCache metaRows, Snapshot snapshot) {
        this.database = database;
        this.metaRows = metaRows;
        this.snapshot = snapshot;
    }

    void add(ColumnFamily family, byte[] key) {
        keys.computeIfAbsent(family, unused -> new ArrayList<>()).add(key);
        keyBytes += ApplyBatch.rowBytes(key, ApplyBatch.DELETED);
        if (keyBytes >= PIECE_BYTES) {
            flush();
        }
    }

    /** Restores all rows that were added. */
    void flush() {
        keys.forEach(this::restore);
        keys.clear();
        keyBytes = 0;
        writePiece();
    }

    private void restore(ColumnFamily family, List<byte[]> wanted) {
        wanted.sort(Arrays::compareUnsigned);
        byte[] end = RowReader.successor(wanted.get(wanted.size() - 1));
        try (Cursor rows = snapshot.cursor(family, wanted.get(0), end)) {
            for (byte[] key : wanted) {
                byte[] value = advanceTo(rows, key) ? rows.value() : ApplyBatch.DELETED;
                piece.of(family).put(key, value);
                pieceBytes += ApplyBatch.rowBytes(key, value);
                if (pieceBytes >= PIECE_BYTES) {
                    writePiece();
                }
            }
        }
    }

    /** Returns whether the key has a row. Tries a step first, which is much cheaper than a seek. */
    private static boolean advanceTo(Cursor rows, byte[] key) {
        if (isBefore(rows, key)) {
            rows.next();
            if (isBefore(rows, key)) {
                rows.seek(key);
            }
        }
        return rows.valid() && Arrays.equals(rows.key(), key);
    }

    private static boolean isBefore(Cursor rows, byte[] key) {
        return rows.valid() && Arrays.compareUnsigned(rows.key(), key) < 0;
    }

    private void writePiece() {
        piece.write(database, metaRows, pieceBytes);
        piece.clear();
        pieceBytes = 0;
    }
}
