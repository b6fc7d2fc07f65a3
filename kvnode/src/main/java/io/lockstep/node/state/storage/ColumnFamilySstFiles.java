package io.lockstep.node.state.storage;

import io.lockstep.node.state.storage.SmallSstCompactionPicker.Join;
import io.lockstep.node.state.storage.SmallSstCompactionPicker.Table;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/** Counts, measures and compacts the SST files (tables) of one column family. The caller keeps the database open. */
record ColumnFamilySstFiles(RocksDB rocks, ColumnFamilyHandle family) {
    int count() throws RocksDBException {
        int tables = 0;
        for (int level = 0; level < rocks.numberLevels(family); level++) {
            tables += Integer.parseInt(rocks.getProperty(family, "rocksdb.num-files-at-level" + level));
        }
        return tables;
    }

    /** What flushes and merges have written since the database was opened, to about a kilobyte. */
    long writtenBytes() throws RocksDBException {
        String gibibytes = rocks.getMapProperty(family, "rocksdb.cfstats").getOrDefault("compaction.Sum.WriteGB", "0");
        // RocksDB prints the number in the locale of the process.
        return (long) (Double.parseDouble(gibibytes.replace(',', '.')) * (1 << 30));
    }

    /**
     * Compacts the files that {@link SmallSstCompactionPicker} picks. Blocks until none are left, or until
     * {@code mayWrite} refuses the size of the next compaction.
     */
    void joinSmall(LongPredicate mayWrite) throws RocksDBException {
        // Each join leaves fewer tables, so this bound matters only while flushes keep adding some.
        for (int left = count(); left > 0; left--) {
            Optional<Join> next = SmallSstCompactionPicker.next(levels());
            if (next.isEmpty() || !mayWrite.test(next.get().bytes()) || !run(next.get())) {
                return;
            }
        }
    }

    private List<List<Table>> levels() {
        return rocks.getColumnFamilyMetaData(family).levels().stream()
                .map(level -> level.files().stream()
                        .map(ColumnFamilySstFiles::tableOf)
                        .toList())
                .toList();
    }

    private static Table tableOf(SstFileMetaData file) {
        return new Table(file.fileName(), file.size(), file.smallestKey(), file.largestKey());
    }

    /** Returns false if another merge has already claimed one of the tables. */
    private boolean run(Join join) throws RocksDBException {
        try (CompactionOptions how = new CompactionOptions()) {
            rocks.compactFiles(
                    how, family, join.tables().stream().map(Table::name).toList(), join.toLevel(), 0, null);
            return true;
        } catch (RocksDBException e) {
            Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
            if (code == Status.Code.Aborted || code == Status.Code.InvalidArgument) {
                return false;
            }
            throw e;
        }
    }
}
