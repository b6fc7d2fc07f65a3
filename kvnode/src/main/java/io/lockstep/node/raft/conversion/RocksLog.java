package io.lockstep.node.raft.conversion;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.V2Decoder;
import com.google.common.primitives.Longs;
import io.lockstep.node.raft.log.DamagedLogException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.StringAppendOperator;
import org.rocksdb.WALRecoveryMode;

/**
 * Reads a log in JRaft's own format, without writing to its directory.
 *
 * <p>RocksDB's default column family maps each index to JRaft's encoding of the entry. A second family has the index of
 * the first entry, once the log has been truncated. It also has copies of the configuration entries, which are ignored
 * because a crash can leave the copy of an entry that is gone.
 *
 * <p>Release 0.3.0 stored the data of large entries in plain files next to the database. For such an entry, RocksDB
 * contains only a <i>stub</i> with the entry's id, its checksum and the location of its data.
 */
final class RocksLog implements AutoCloseable {
    /** RocksDB's file that names all others. */
    static final String CURRENT = "CURRENT";

    private static final Pattern FILES = Pattern.compile(
            "\\d+\\.(log|sst|dbtmp)|CURRENT|IDENTITY|LOCK|LOG.*|MANIFEST-.*|OPTIONS-.*|.*\\.entries|before-damage");

    // The names that JRaft uses in the database.
    private static final byte[] CONFIGURATIONS = "Configuration".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FIRST_INDEX = "meta/firstLogIndex".getBytes(StandardCharsets.US_ASCII);

    /** JRaft never appends an entry of this type. */
    private static final EntryType STUB = EntryType.ENTRY_TYPE_UNKNOWN;

    private static final int OPEN_FILES = 256;

    /** Newest first, which is the order in which they must be closed. */
    private final Deque<AbstractNativeReference> opened = new ArrayDeque<>();

    private final Path directory;
    private final ReadOptions readOptions;
    private final RocksDB database;
    private final long first;
    private final long last;

    RocksLog(Path directory) throws DamagedLogException {
        this.directory = directory;
        RocksDB.loadLibrary();
        readOptions = own(new ReadOptions()).setTotalOrderSeek(true).setFillCache(false);
        List<ColumnFamilyHandle> families = new ArrayList<>();
        try {
            database = own(RocksDB.openReadOnly(options(), directory.toString(), descriptors(), families));
            families.forEach(opened::push);
            RocksIterator entries = own(database.newIterator(readOptions));
            byte[] storedFirst = database.get(families.get(1), FIRST_INDEX);
            if (storedFirst == null) {
                entries.seekToFirst();
            }
            first = storedFirst == null ? Math.max(1, indexAt(entries)) : Longs.fromByteArray(storedFirst);
            entries.seekToLast();
            // The log may be empty because a snapshot has replaced all entries.
            last = Math.max(first - 1, indexAt(entries));
        } catch (RocksDBException e) {
            close();
            throw new DamagedLogException(directory + " is damaged: " + ExceptionMessages.of(e));
        }
    }

    private <T extends AbstractNativeReference> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    /**
     * RocksDB's default recovery silently drops all synced records after a damaged one, which loses acknowledged writes.
     * These options tolerate only a record that is cut off by the end of the file. The manifest also tracks the WAL
     * files, so a missing or shortened one is an error.
     */
    private DBOptions options() {
        Properties named = new Properties();
        named.setProperty("track_and_verify_wals_in_manifest", "true");
        return own(DBOptions.getDBOptionsFromProps(named))
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setMaxOpenFiles(OPEN_FILES)
                .setMaxFileOpeningThreads(1);
    }

    /** Returns the column families with the options that JRaft has written them with. */
    private List<ColumnFamilyDescriptor> descriptors() {
        StringAppendOperator merge = own(new StringAppendOperator());
        ColumnFamilyOptions options =
                own(new ColumnFamilyOptions()).setMergeOperator(merge).useFixedLengthPrefixExtractor(Long.BYTES);
        return List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options),
                new ColumnFamilyDescriptor(CONFIGURATIONS, options));
    }

    /** Returns 0 if there is no entry. */
    private static long indexAt(RocksIterator entries) throws RocksDBException {
        entries.status(); // a damaged table must not look like an empty log
        return entries.isValid() ? Longs.fromByteArray(entries.key()) : 0;
    }

    static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(CURRENT));
    }

    /** Returns the files of a log in this format, or what is left of them. */
    static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> FILES.matcher(file.getFileName().toString()).matches())
                    .toList();
        }
    }

    long first() {
        return first;
    }

    /** Returns {@code first() - 1} if there is no entry. */
    long last() {
        return last;
    }

    LogEntry read(long index) throws DamagedLogException {
        try {
            byte[] stored = database.get(readOptions, Longs.toByteArray(index));
            LogEntry entry = stored == null ? null : V2Decoder.INSTANCE.decode(stored);
            if (entry == null) {
                throw new IOException("it is missing");
            }
            if (entry.getType() == STUB) {
                entry.setType(EntryType.ENTRY_TYPE_DATA);
                entry.setData(largeData(entry.sliceData()));
            }
            if (entry.isCorrupted()) {
                throw new IOException("it does not match its checksum");
            }
            return entry;
        } catch (RocksDBException | IOException e) {
            throw new DamagedLogException(
                    "entry " + index + " in " + directory + " can't be read: " + ExceptionMessages.of(e));
        }
    }

    /** @param stub the size of the data (4 bytes), the two numbers in its file's name, and its offset (8 bytes each) */
    private ByteBuffer largeData(ByteBuffer stub) throws IOException {
        byte[] data = new byte[stub.getInt()];
        Path file = directory.resolve(stub.getLong() + "-" + stub.getLong() + ".entries");
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(stub.getLong());
            in.readFully(data);
        }
        return ByteBuffer.wrap(data);
    }

    @Override
    public void close() {
        opened.forEach(AbstractNativeReference::close);
    }
}
