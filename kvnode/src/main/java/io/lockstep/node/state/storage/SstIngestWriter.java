package io.lockstep.node.state.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes more rows of one family than fit into memory, in key order. The rows go to separate SST files that the
 * database ingests, so neither the heap nor the memtables grow. One thread uses an instance.
 *
 * <p>Unlike normal writes, ingested files are durable at once. After a crash they may be newer than the rest of the
 * database.
 */
public final class SstIngestWriter implements AutoCloseable {
    /** A table's index and filter are in memory until it is complete. With long keys they are as large as its rows. */
    private static final long TABLE_BYTES = 16 << 20;

    /** Marks the temporary files in a database's directory. */
    static final String PREFIX = "incoming-";

    private final Database database;
    private final ColumnFamily family;
    private final List<Path> tables = new ArrayList<>();
    private final EnvOptions environment = new EnvOptions();
    private final Options options;
    private @Nullable SstFileWriter writer;
    private long tableBytes;
    private long sizeBytes;

    SstIngestWriter(Database database, ColumnFamily family) {
        this.database = database;
        this.family = family;
        this.options = database.tableOptions(family);
    }

    /** Removes the files that a crash left before they were ingested. The database must not be open yet. */
    static void removeLeftovers(Path directory) {
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path table : tables) {
                Files.delete(table);
            }
        } catch (NoSuchFileException _) {
            // A new database has no directory yet.
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove unfinished tables in " + directory, e);
        }
    }

    ColumnFamily family() {
        return family;
    }

    /** Adds the deletion of a row, in the same order as {@link #add}. */
    public void delete(byte[] key) {
        add(key, ApplyBatch.DELETED);
    }

    /** Adds a row. Its key must be greater than the previous one. */
    public void add(byte[] key, byte[] value) {
        try {
            SstFileWriter table = writer == null ? nextTable() : writer;
            if (value == ApplyBatch.DELETED) {
                table.delete(key);
            } else {
                table.put(key, value);
            }
            int bytes = key.length + value.length;
            sizeBytes += bytes;
            tableBytes += bytes;
            if (tableBytes >= TABLE_BYTES) {
                finishTable();
            }
        } catch (RocksDBException e) {
            throw cannotWrite(e);
        }
    }

    private SstFileWriter nextTable() throws RocksDBException {
        Path table = database.directory().resolve(PREFIX + family + "-" + tables.size());
        tables.add(table);
        SstFileWriter next = new SstFileWriter(environment, options);
        writer = next;
        next.open(table.toString());
        return next;
    }

    private void finishTable() throws RocksDBException {
        if (writer != null) {
            writer.finish();
            writer.close();
            writer = null;
            tableBytes = 0;
        }
    }

    private StorageException cannotWrite(RocksDBException e) {
        return new StorageException(
                "cannot write tables in " + database.directory() + ", is the disk full? " + e.getMessage(), e);
    }

    /** Returns the total size of the keys and values added. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Makes the rows part of the database, visible to snapshots that are taken from now on. */
    void ingest() {
        try (IngestExternalFileOptions how = new IngestExternalFileOptions()) {
            finishTable();
            if (!tables.isEmpty()) {
                database.ingest(family, tables, how.setMoveFiles(true));
                tables.clear();
            }
        } catch (RocksDBException e) {
            throw cannotWrite(e);
        }
    }

    /** Deletes the files that were not ingested. */
    @Override
    public void close() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
        options.close();
        environment.close();
        for (Path table : tables) {
            try {
                Files.deleteIfExists(table);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot remove " + table, e);
            }
        }
        tables.clear();
    }
}
