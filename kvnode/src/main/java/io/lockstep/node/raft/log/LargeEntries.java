package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.node.raft.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the data of large entries in plain files next to the log's RocksDB, which would write each byte twice: to its
 * write-ahead log, and again to a table. RocksDB gets a <i>stub</i> with the entry's id, its checksum and its place.
 *
 * <p><b>Why it is safe.</b> The data is synced before its stub is appended, and is never overwritten: each start begins
 * a new file. So RocksDB alone decides which entries the log has, and a crash can only leave data without a stub. The
 * checksum in the stub covers the data.
 *
 * <p>A file's name has its number and the index of its first entry. The log ended just before that index then, so no
 * earlier file has a living entry from there on. JRaft's log thread writes, and any thread reads.
 */
final class LargeEntries {
    /** Below this size, the second sync costs more than the second write. */
    private static final int MIN_BYTES = 64 << 10;

    private static final long FILE_BYTES = 64 << 20;
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})\\.entries");

    /** JRaft never appends an entry of this type. */
    private static final EntryType STUB = EntryType.ENTRY_TYPE_UNKNOWN;

    private static final int STUB_BYTES = Integer.BYTES + 3 * Long.BYTES;

    private record Segment(long number, long firstIndex) {}

    private final Path directory;

    /** Oldest first. The log thread and the thread that closes the log share the lock for this and the next field. */
    private final List<Segment> segments = new ArrayList<>();

    private @Nullable FileChannel newest;

    LargeEntries(Path directory) throws IOException {
        this.directory = directory;
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Segment(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                    .sorted(Comparator.comparingLong(Segment::number))
                    .forEach(segments::add);
        }
    }

    private Path path(Segment segment) {
        return directory.resolve(segment.number() + "-" + segment.firstIndex() + ".entries");
    }

    /** Makes the data of the large entries durable, and returns the list with stubs in their places. */
    synchronized List<LogEntry> store(List<LogEntry> entries) throws IOException {
        FileChannel file = null;
        List<LogEntry> stored = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA && entry.hasChecksum() && dataBytes(entry) >= MIN_BYTES) {
                file = file == null ? fileFor(entry.getId().getIndex()) : file;
                stored.add(append(entry, file));
            } else {
                stored.add(entry);
            }
        }
        if (file != null) {
            file.force(false);
        }
        return stored;
    }

    private FileChannel fileFor(long index) throws IOException {
        if (newest != null && newest.position() < FILE_BYTES) {
            return newest;
        }
        close();
        Segment next = new Segment(segments.isEmpty() ? 1 : last().number() + 1, index);
        FileChannel file = FileChannel.open(path(next), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        newest = file;
        segments.add(next);
        DurableFiles.sync(directory);
        return file;
    }

    private Segment last() {
        return segments.get(segments.size() - 1);
    }

    private LogEntry append(LogEntry entry, FileChannel file) throws IOException {
        ByteBuffer data = entry.sliceData();
        ByteBuffer place = ByteBuffer.allocate(STUB_BYTES)
                .putInt(data.remaining())
                .putLong(last().number())
                .putLong(last().firstIndex())
                .putLong(file.position());
        while (data.hasRemaining()) {
            file.write(data);
        }
        return like(entry, STUB, place.flip());
    }

    /** Returns the entry for what RocksDB has stored. The caller verifies its checksum. */
    LogEntry load(LogEntry stored) throws IOException {
        if (stored.getType() != STUB) {
            return stored;
        }
        ByteBuffer place = stored.sliceData();
        byte[] data = new byte[place.getInt()];
        // Unlike a channel, this does not fail on a thread that was interrupted.
        try (RandomAccessFile file = new RandomAccessFile(
                path(new Segment(place.getLong(), place.getLong())).toFile(), "r")) {
            file.seek(place.getLong());
            file.readFully(data);
        }
        return like(stored, EntryType.ENTRY_TYPE_DATA, ByteBuffer.wrap(data));
    }

    private static LogEntry like(LogEntry entry, EntryType type, ByteBuffer data) {
        LogEntry other = new LogEntry(type);
        other.setId(entry.getId());
        other.setChecksum(entry.getChecksum());
        other.setData(data);
        return other;
    }

    /** Returns the size of the data of an entry, or of the entry that a stub stands for. */
    static int dataBytes(LogEntry entry) {
        if (entry.getData() == null) {
            return 0;
        }
        return entry.getType() == STUB
                ? entry.sliceData().getInt()
                : entry.getData().remaining();
    }

    /** Deletes the files that have only earlier entries, except the newest. The log must have been cut already. */
    synchronized void dropBefore(long firstIndexKept) throws IOException {
        while (segments.size() > 1 && segments.get(1).firstIndex() <= firstIndexKept) {
            Files.deleteIfExists(path(segments.remove(0)));
        }
    }

    synchronized void close() throws IOException {
        if (newest != null) {
            newest.close();
            newest = null;
        }
    }
}
