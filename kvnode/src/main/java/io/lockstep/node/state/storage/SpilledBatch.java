package io.lockstep.node.state.storage;

import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of an {@link ApplyBatch} that has been written to the database before the rest.
 *
 * <p><b>Problem.</b> A command of a few bytes may change 64 MiB, and some may change more. As one write, that takes
 * several times as much memory: on the heap, in RocksDB's write batch, and in the memtables.
 *
 * <p><b>Rule.</b> A large batch is written in pieces. To roll a command back, its first piece takes a snapshot of the
 * rows before it, and each piece notes its keys in a file. The rollback copies those rows from the snapshot.
 *
 * <p><b>Why it is safe.</b> A command reads the same rows from the database as from memory, and its size is counted in
 * the same way. So its outcome does not depend on the size of the pieces. Readers have older snapshots, and a
 * {@link SpillGuard} hides the pieces from new snapshots and from a restart.
 */
final class SpilledBatch implements AutoCloseable {
    private static final long ROLLBACK_PIECE_BYTES = 1 << 20;

    private final Database database;
    private final MetaRowCache metaRows;
    private final KeyJournal commandKeys;
    private final Snapshot beforeBatch;

    /** Null unless a piece has rows of the current command. */
    private @Nullable Snapshot beforeCommand;

    SpilledBatch(Database database, MetaRowCache metaRows) {
        this.database = database;
        this.metaRows = metaRows;
        this.commandKeys = new KeyJournal(database.directory());
        this.beforeBatch = database.snapshot();
    }

    RowReader beforeBatch() {
        return beforeBatch;
    }

    /**
     * Moves changes to the database, and takes over their rollback. The rows of a family with a range deletion stay in
     * memory, because they must be written after it.
     *
     * @param undo the current command's changes, newest first
     */
    void writePiece(RowChanges changes, Deque<ApplyBatch.Undo> undo, long expectedBytes) {
        Set<ColumnFamily> families = EnumSet.allOf(ColumnFamily.class);
        families.removeIf(changes::deletesRangeOf);
        RowChanges piece = new RowChanges();
        families.forEach(family -> changes.moveTo(piece, family));
        List<ApplyBatch.Undo> ofPiece =
                undo.stream().filter(row -> families.contains(row.family())).toList();
        undo.removeIf(row -> families.contains(row.family()));
        if (beforeCommand == null) {
            RowChanges committed = new RowChanges();
            families.forEach(family -> committed.of(family).putAll(piece.of(family)));
            ofPiece.forEach(row -> row.applyTo(committed));
            committed.write(database, metaRows, 0);
            beforeCommand = database.snapshot();
        }
        ofPiece.forEach(row -> commandKeys.add(row.key(), row.family().ordinal()));
        piece.write(database, metaRows, expectedBytes);
    }

    void commitCommand() {
        if (beforeCommand != null) {
            beforeCommand.close();
            beforeCommand = null;
            commandKeys.truncate(0);
        }
    }

    void rollBackCommand() {
        Snapshot before = beforeCommand;
        if (before == null) {
            return;
        }
        RowChanges piece = new RowChanges();
        long[] bytes = new long[1];
        commandKeys.forEach(0, (key, ordinal) -> {
            ColumnFamily family = ColumnFamily.values()[ordinal];
            byte[] value = rowIn(before, family, key);
            piece.of(family).put(key, value);
            bytes[0] += ApplyBatch.rowBytes(key, value);
            if (bytes[0] >= ROLLBACK_PIECE_BYTES) {
                piece.write(database, metaRows, bytes[0]);
                piece.clear();
                bytes[0] = 0;
            }
        });
        piece.write(database, metaRows, bytes[0]);
        commitCommand();
    }

    private static byte[] rowIn(Snapshot snapshot, ColumnFamily family, byte[] key) {
        if (family != ColumnFamily.VALUES) {
            return Objects.requireNonNullElse(snapshot.get(family, key), ApplyBatch.DELETED);
        }
        // A get would take a missing large value for corruption.
        try (Cursor row = snapshot.cursor(family, key, RowReader.successor(key))) {
            return row.valid() ? row.value() : ApplyBatch.DELETED;
        }
    }

    @Override
    public void close() {
        beforeBatch.close();
        if (beforeCommand != null) {
            beforeCommand.close();
        }
        commandKeys.close();
    }
}
