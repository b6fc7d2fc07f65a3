package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Entries whose content follows from their index and term, and the files that hold them. */
public final class Entries {
    private Entries() {}

    public static LogEntry data(long index, long term, int bytes) {
        byte[] data = new byte[bytes];
        new SplittableRandom(100 * index + term).nextBytes(data);
        return data(index, term, data);
    }

    static LogEntry data(long index, long term, byte[] data) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        entry.setData(ByteBuffer.wrap(data));
        entry.setChecksum(entry.checksum());
        return entry;
    }

    public static LogEntry configuration(long index, long term) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setId(new LogId(index, term));
        entry.setPeers(List.of(new PeerId("localhost", 1), new PeerId("localhost", 2)));
        entry.setChecksum(entry.checksum());
        return entry;
    }

    /** Records that the log in this directory is synced up to this entry. */
    public static void mark(Path directory, long index, long term) throws IOException {
        try (SyncWatermark watermark = SyncWatermark.open(directory.resolveSibling("log.mark"))) {
            watermark.raise(index, term);
        }
    }

    public static List<String> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** Adds the files of one directory to another, unless it has them. */
    public static Path copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (String name : filesIn(from)) {
            if (!Files.exists(to.resolve(name))) {
                Files.copy(from.resolve(name), to.resolve(name));
            }
        }
        return to;
    }
}
