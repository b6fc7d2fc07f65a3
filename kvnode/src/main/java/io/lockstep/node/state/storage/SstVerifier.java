package io.lockstep.node.state.storage;

import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies RocksDB's files by the checksums that it wrote with each block. A checksum that is computed later, as for a
 * backup or a snapshot, would only preserve the damage. Each call reads all bytes, and changes nothing. Any thread.
 */
public final class SstVerifier {
    private static final int OPEN_FILES = 32;

    /** A file does not hold what was written to it. The message names the file. */
    public static final class Damaged extends IOException {
        private static final long serialVersionUID = 1L;

        private Damaged(RocksDBException cause) {
            super(ExceptionMessages.of(cause), cause);
        }
    }

    private SstVerifier() {}

    /**
     * Verifies a checkpoint, or a database that nobody writes: its list of tables, and every table.
     *
     * @throws IOException {@link Damaged}, or another one if the files can't be read
     */
    public static void verify(Path database) throws IOException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options listing = new Options();
                DBOptions how = DatabaseOptions.quickToOpen().setMaxOpenFiles(OPEN_FILES);
                ColumnFamilyOptions standard = new ColumnFamilyOptions()) {
            // An older release has fewer families. A damaged list may give none; then opening reports the damage.
            List<byte[]> names = RocksDB.listColumnFamilies(listing, database.toString());
            List<ColumnFamilyDescriptor> families = (names.isEmpty() ? List.of(RocksDB.DEFAULT_COLUMN_FAMILY) : names)
                    .stream()
                            .map(name -> new ColumnFamilyDescriptor(name, standard))
                            .toList();
            try (RocksDB rocks = RocksDB.openReadOnly(how, database.toString(), families, handles)) {
                try {
                    rocks.verifyChecksum();
                } finally {
                    handles.forEach(ColumnFamilyHandle::close);
                }
            }
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    /** Like {@link #verify}, for one SST file. */
    public static void verifyTable(Path table) throws IOException {
        try (Options how = new Options();
                SstFileReader reader = new SstFileReader(how)) {
            reader.open(table.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    static boolean isDamage(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    }

    private static IOException failure(RocksDBException e) {
        return isDamage(e) ? new Damaged(e) : new IOException(ExceptionMessages.of(e), e);
    }
}
