package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers from a damaged {@link SegmentLog} the entries that a member's state does not contain yet. After a crash,
 * these entries may amount to an hour of writes.
 *
 * <p>Damage that lies before the state's last applied entry is skipped. A record's index normally follows from its
 * position among the records, which is unknown after a damaged part. The index can still be verified, because JRaft's
 * checksum of the entry covers it. Reading stops at the first needed entry that is missing, so the recovered entries
 * have no gap.
 */
public final class LogSalvage {
    private final Consumer<LogEntry> found;
    private LogId last;
    private boolean isSuperseded;

    private LogSalvage(LogId last, Consumer<LogEntry> found) {
        this.last = last;
        this.found = found;
    }

    public static boolean canRead(Path directory) throws IOException {
        return Files.isDirectory(directory) && !from(directory, Long.MAX_VALUE).isEmpty();
    }

    /** Passes on the consecutive entries after the given one. */
    public static void read(Path directory, LogId after, Consumer<LogEntry> found) throws IOException {
        LogSalvage salvage = new LogSalvage(after, found);
        List<Segment> segments = from(directory, after.getIndex() + 1);
        for (int at = 0; at < segments.size(); at++) {
            long replacedFrom = segments.stream()
                    .skip(at + 1L)
                    .mapToLong(later -> later.firstIndex)
                    .min()
                    .orElse(Long.MAX_VALUE);
            salvage.scan(segments.get(at), replacedFrom);
        }
    }

    /** Returns the segment that holds an entry, and the consecutively numbered segments after it. */
    private static List<Segment> from(Path directory, long index) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (long number : Segment.numbersIn(directory)) {
            Segment segment;
            try {
                segment = Segment.open(directory, number);
            } catch (DamagedLogException unreadable) {
                continue;
            }
            if (segment.firstIndex <= index) {
                segments.clear();
                segments.add(segment);
            } else if (!segments.isEmpty() && segments.get(segments.size() - 1).number == number - 1) {
                segments.add(segment);
            }
        }
        return segments;
    }

    private void scan(Segment segment, long replacedFrom) throws IOException {
        byte[] bytes = Files.readAllBytes(segment.file);
        int place = Segment.HEADER_BYTES;
        while (place < bytes.length && last.getIndex() + 1 < replacedFrom && !isSuperseded) {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, place, bytes.length - place));
            SegmentRecord record = SegmentRecord.read(in, place, bytes.length, segment.salt);
            place = record == null ? place + 1 : record.end();
            if (record != null) {
                take(record);
            }
        }
    }

    private void take(SegmentRecord record) throws IOException {
        LogEntry next = entryOf(record, last.getIndex() + 1);
        if (next != null && record.term() >= last.getTerm()) {
            last = next.getId();
            found.accept(next);
        } else {
            isSuperseded = record.term() != last.getTerm() && entryOf(record, last.getIndex()) != null;
        }
    }

    /** Decodes the record as the entry with this index. Returns null if it holds a different entry. */
    private static @Nullable LogEntry entryOf(SegmentRecord record, long index) throws IOException {
        try {
            LogEntry entry = record.entry(index);
            return entry.isCorrupted() ? null : entry;
        } catch (DamagedLogException another) {
            return null;
        }
    }
}
