package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log entries on disk. The log consists of numbered files, called segments, and each entry is written only once.
 * JRaft's log thread modifies the log, and any thread may read it.
 *
 * <p><b>Rules.</b> An entry is never overwritten. Apart from appends, every change to the log is made by creating or
 * deleting a file.
 *
 * <ul>
 *   <li>The valid copy of an entry is in the newest segment that starts at or before the entry's index. The end of the
 *       log can therefore be truncated by creating a new segment that starts at an earlier index.
 *   <li>A segment is valid only if the segment numbers from it up to the newest segment have no gap. Skipping a number
 *       therefore discards all existing entries at once. For the same reason, it does not matter in which order the
 *       deletions of old segments reach the disk.
 *   <li>Only the last append can have been interrupted by a crash. Its partly written bytes are removed at the next
 *       start. But if a later append or the {@link SyncWatermark} proves that those bytes had been synced, the log is
 *       reported as damaged instead.
 * </ul>
 *
 * <p><b>Example.</b> Segment 7 contains the entries 100 to 180. A new leader replaces the entries from 170 on, so the
 * log creates segment 8, which starts at 170. Later, a snapshot up to index 500 replaces all entries. The log skips
 * number 9, creates segment 10, which starts at 501, and deletes segments 7 and 8.
 */
public final class SegmentLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentLog.class);

    /** The warning about a removed append, with a placeholder for its size. */
    public static final String TORN = "the last append to the Raft log was interrupted, as by a power cut; it was never"
            + " acknowledged, so its {} bytes are dropped";

    /** The segment size. A start scans the newest segment, and truncating the head frees disk space in these units. */
    public static final int SEGMENT_BYTES = 32 << 20;

    /**
     * A new segment is started early once the current one has reached both this size and a quarter of the log's size.
     * Otherwise a short log could not free its disk space.
     */
    private static final int SMALL_SEGMENT_BYTES = 4 << 20;

    private final Path directory;
    private final int segmentBytes;

    /** Oldest first. Written by the log thread and read by any, like the next two. */
    private volatile List<Segment> segments;

    private volatile long first;
    private volatile long last;

    /** Guarded by this, like the fields below: the log thread and the thread that closes the log use them. */
    private final NavigableSet<Long> configurations = new TreeSet<>();

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(SegmentWriter.BUFFER_BYTES);
    private SegmentWriter writer;
    private long fullBytes;
    private CompletableFuture<Void> deletions = CompletableFuture.completedFuture(null);
    private boolean closed;

    public static boolean isIn(Path directory) throws IOException {
        return Files.isDirectory(directory) && !filesIn(directory).isEmpty();
    }

    public static List<Path> filesIn(Path directory) throws IOException {
        return Segment.numbersIn(directory).stream()
                .map(number -> Segment.path(directory, number))
                .toList();
    }

    /** Deletes the directory's segments, and starts a log whose first entry will have this index. */
    public static SegmentLog create(Path directory, long first, int segmentBytes) throws IOException {
        delete(directory);
        return new SegmentLog(directory, List.of(Segment.create(directory, 1, first, 0)), segmentBytes);
    }

    public static void delete(Path directory) throws IOException {
        deleteBefore(directory, Long.MAX_VALUE);
        PosixFiles.sync(directory);
    }

    /**
     * @param marked the last entry that is known to have been synced
     * @throws IOException if the log is damaged; its files are then unchanged
     */
    public static SegmentLog open(Path directory, long marked, int segmentBytes) throws IOException {
        List<Long> numbers = Segment.numbersIn(directory);
        Segment newest = Segment.open(directory, numbers.get(numbers.size() - 1));
        List<Segment> segments = new ArrayList<>(List.of(newest));
        for (long number = newest.number - 1; numbers.contains(number); number--) {
            segments.add(0, Segment.open(directory, number));
        }
        int torn = newest.tornBytes();
        if (newest.nextIndex() <= marked) {
            throw new DamagedLogException(newest.file + " is damaged or cut after entry " + (newest.nextIndex() - 1)
                    + ", but was synchronised up to " + marked + ": its tail is lost");
        }
        SegmentLog log = new SegmentLog(directory, segments, segmentBytes);
        if (torn > 0) {
            LOG.warn(TORN, torn);
        }
        return log;
    }

    private SegmentLog(Path directory, List<Segment> segments, int segmentBytes) throws IOException {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.segments = List.copyOf(segments);
        this.first = firstIndexOf(segments);
        this.last = newest().nextIndex() - 1;
        findConfigurations();
        this.writer = new SegmentWriter(newest(), buffer);
        fitSegmentSize();
    }

    private void fitSegmentSize() {
        fullBytes = Math.min(segmentBytes, Math.max(SMALL_SEGMENT_BYTES, bytes(0, last) / 4));
    }

    private static long firstIndexOf(List<Segment> some) {
        return some.stream().mapToLong(segment -> segment.firstIndex).min().orElseThrow();
    }

    /**
     * Finds the configuration entries. Each segment's header points to the previous configuration entry, so only the
     * segments that contain such an entry need to be scanned.
     */
    private synchronized void findConfigurations() throws IOException {
        configurations.addAll(newest().configurations());
        for (long index = newest().previousConfiguration; index >= first; ) {
            Segment segment = segmentOf(index);
            List<Long> found = segment.configurations();
            if (!found.contains(index)) {
                throw new DamagedLogException(
                        segment.file + " is damaged or cut before the configuration in entry " + index);
            }
            configurations.addAll(found.subList(0, found.indexOf(index) + 1));
            index = segment.previousConfiguration;
        }
    }

    private Segment newest() {
        List<Segment> all = segments;
        return all.get(all.size() - 1);
    }

    private Segment segmentOf(long index) throws IOException {
        List<Segment> all = segments;
        for (int at = all.size() - 1; at >= 0; at--) {
            if (all.get(at).firstIndex <= index) {
                return all.get(at);
            }
        }
        throw new IOException("no segment has entry " + index);
    }

    public long first() {
        return first;
    }

    /** Returns {@code first() - 1} if there is no entry. */
    long last() {
        return last;
    }

    private boolean has(long index) {
        return index >= first && index <= last;
    }

    /**
     * Returns null if the index is outside the log.
     *
     * @throws IOException if the entry is missing or damaged
     */
    @Nullable
    LogEntry read(long index) throws IOException {
        try {
            return has(index) ? segmentOf(index).read(index) : null;
        } catch (IOException e) {
            if (has(index)) {
                throw e;
            }
            return null; // the log was cut meanwhile
        }
    }

    /** Returns the configuration entries, oldest first. Only for the thread that starts JRaft. */
    synchronized List<LogEntry> configurations() throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        for (long index : configurations.tailSet(first)) {
            entries.add(segmentOf(index).read(index));
        }
        return entries;
    }

    /** Estimates the size of the entries from {@code after + 1} to {@code upTo}. */
    long bytes(long after, long upTo) {
        List<Segment> all = segments;
        long bytes = 0;
        long end = last + 1;
        for (int at = all.size() - 1; at >= 0; at--) {
            Segment segment = all.get(at);
            long wanted = Math.min(end, upTo + 1) - Math.max(segment.firstIndex, after + 1);
            if (wanted > 0) {
                bytes += segment.usedBytes() * wanted / (end - segment.firstIndex);
            }
            end = Math.min(end, segment.firstIndex);
        }
        return bytes;
    }

    /** Appends entries to the log. They are durable on return. */
    public synchronized void append(List<LogEntry> entries) throws IOException {
        requireOpen();
        if (newest().end() >= fullBytes) {
            continueIn(newest().number + 1, last + 1);
        }
        writer.append(entries);
        for (LogEntry entry : entries) {
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                configurations.add(entry.getId().getIndex());
            }
        }
        last += entries.size();
    }

    private void continueIn(long number, long next) throws IOException {
        requireOpen();
        writer.close();
        configurations.tailSet(next).clear();
        Segment segment = Segment.create(directory, number, next, configurations.isEmpty() ? 0 : configurations.last());
        writer = new SegmentWriter(segment, buffer);
        List<Segment> more = new ArrayList<>(segments);
        more.add(segment);
        last = next - 1;
        segments = List.copyOf(more);
        fitSegmentSize();
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the log is closed");
        }
    }

    /**
     * Drops the entries before this index, which must be in the log or be the next one. Some may reappear after a
     * restart.
     */
    synchronized void cutBefore(long kept) throws IOException {
        requireOpen();
        first = kept;
        // Keep the last truncated configuration for the next header, because truncated entries may reappear after a
        // restart.
        configurations
                .headSet(Objects.requireNonNullElse(configurations.lower(kept), 0L))
                .clear();
        List<Segment> all = segments;
        segments = List.copyOf(all.subList(all.indexOf(segmentOf(kept)), all.size()));
        fitSegmentSize();
        long number = segments.get(0).number;
        deletions = deletions.thenRunAsync(
                () -> deleteQuietlyBefore(number),
                task -> DaemonThreads.newThread(task, "raft-log-trim").start());
    }

    /** Runs on its own thread: all members truncate at the same entry, and deleting the files would delay appends. */
    private void deleteQuietlyBefore(long number) {
        try {
            deleteBefore(directory, number);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("an old file of the Raft log can't be deleted: {}", ExceptionMessages.of(e));
        }
    }

    synchronized void awaitDeletions() {
        deletions.join();
    }

    private static void deleteBefore(Path directory, long kept) throws IOException {
        for (long number : Segment.numbersIn(directory)) {
            if (number < kept) {
                Files.deleteIfExists(Segment.path(directory, number));
            }
        }
    }

    /** Durably drops the entries after this one. */
    synchronized void cutAfter(long kept) throws IOException {
        if (kept < last) {
            continueIn(newest().number + 1, kept + 1);
        }
    }

    /** Durably drops all entries. The next one has this index. */
    synchronized void restartAt(long next) throws IOException {
        first = Long.MAX_VALUE;
        configurations.clear();
        continueIn(newest().number + 2, next);
        cutBefore(next);
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        awaitDeletions();
        writer.close();
    }
}
