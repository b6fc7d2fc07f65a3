package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the large entries of a log that release 0.3.0 wrote. That release stored their data in plain files next to the
 * log's RocksDB. For each such entry, RocksDB contains only a <i>stub</i> with the entry's id, its checksum and the
 * location of its data.
 *
 * <p>A file's name consists of its sequence number and the index of its first entry. When the file was created, the log
 * ended just before that index. Earlier files therefore contain no valid entry at or after that index.
 *
 * <p>JRaft's log thread deletes the files, and any thread may read them.
 */
final class LegacyLargeEntryFiles {
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})\\.entries");

    /** JRaft never appends an entry of this type. */
    private static final EntryType STUB = EntryType.ENTRY_TYPE_UNKNOWN;

    private record Part(long number, long firstIndex) {}

    private final Path directory;

    /** Oldest first. Log thread only. */
    private final List<Part> parts = new ArrayList<>();

    LegacyLargeEntryFiles(Path directory) throws IOException {
        this.directory = directory;
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Part(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                    .sorted(Comparator.comparingLong(Part::number))
                    .forEach(parts::add);
        }
    }

    private Path path(Part part) {
        return directory.resolve(part.number() + "-" + part.firstIndex() + ".entries");
    }

    /**
     * Returns the full entry for one that RocksDB has stored, which may be a stub. The caller verifies its checksum.
     */
    LogEntry load(LogEntry stored) throws IOException {
        if (stored.getType() != STUB) {
            return stored;
        }
        ByteBuffer place = stored.sliceData();
        byte[] data = new byte[place.getInt()];
        // Unlike a channel, this does not fail on a thread that was interrupted.
        try (RandomAccessFile file = new RandomAccessFile(
                path(new Part(place.getLong(), place.getLong())).toFile(), "r")) {
            file.seek(place.getLong());
            file.readFully(data);
        }
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(stored.getId());
        entry.setChecksum(stored.getChecksum());
        entry.setData(ByteBuffer.wrap(data));
        return entry;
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

    /** Deletes the files that hold only earlier entries, but never the newest file. Truncate the log first. */
    void dropBefore(long firstIndexKept) throws IOException {
        while (parts.size() > 1 && parts.get(1).firstIndex() <= firstIndexKept) {
            Files.deleteIfExists(path(parts.remove(0)));
        }
    }
}
