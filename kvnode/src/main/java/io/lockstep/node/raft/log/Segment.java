package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.proto.file.DurableFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of a {@link SegmentLog}. The file consists of a header, then consecutive entries stored as
 * {@link SegmentRecord}s, and possibly preallocated zeros at the end. The file is scanned only when one of its entries
 * is first needed, so a starting node does not read the whole log.
 *
 * <p>Any thread may read a segment. Reads do not use a {@code FileChannel}, because interrupting the reading thread
 * would close the channel.
 */
final class Segment {
    /** Format and salt (4 bytes each); number, first index and previous configuration (8 bytes each); CRC32C. */
    static final int HEADER_BYTES = 36;

    private static final int FORMAT = 1;
    private static final Pattern NAME = Pattern.compile("([1-9]\\d{0,17})\\.segment");
    private static final int BUFFER_BYTES = 64 << 10;

    final Path file;
    final long number;
    final long firstIndex;
    /** The index of the last configuration entry before this segment, or 0. */
    final long previousConfiguration;

    final int salt;

    /** The offsets of the intact records. Guarded by this, like all below: the log thread adds, any thread reads. */
    private int[] places = new int[0];

    private int count;
    /** The offset after the last intact record, or 0 before the scan. */
    private int end;

    private int lastAppend = HEADER_BYTES;
    private final List<Long> configurations = new ArrayList<>();

    private Segment(Path file, ByteBuffer header) {
        this.file = file;
        this.salt = header.getInt(4);
        this.number = header.getLong(8);
        this.firstIndex = header.getLong(16);
        this.previousConfiguration = header.getLong(24);
    }

    /** Creates a file without entries. After a crash it is either whole or absent. */
    static Segment create(Path directory, long number, long firstIndex, long previousConfiguration) throws IOException {
        byte[] bytes = new byte[HEADER_BYTES];
        ByteBuffer header = ByteBuffer.wrap(bytes)
                .putInt(FORMAT)
                .putInt(new SecureRandom().nextInt())
                .putLong(number)
                .putLong(firstIndex)
                .putLong(previousConfiguration);
        header.putInt(crcOfHeader(bytes));
        Path file = path(directory, number);
        try {
            DurableFiles.write(file, bytes);
        } catch (IOException e) {
            throw DiskFullException.ifFull(e, directory, HEADER_BYTES);
        }
        return new Segment(file, header);
    }

    static Segment open(Path directory, long number) throws IOException {
        Path file = path(directory, number);
        byte[] bytes;
        try (InputStream in = new FileInputStream(file.toFile())) {
            bytes = in.readNBytes(HEADER_BYTES);
        }
        ByteBuffer header = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES || header.getInt(HEADER_BYTES - Integer.BYTES) != crcOfHeader(bytes)) {
            throw new DamagedLogException(file + (bytes.length == 0 ? " is empty" : " is damaged in its header"));
        }
        if (header.getInt(0) != FORMAT) {
            throw new DamagedLogException(
                    file + " has format " + header.getInt(0) + ", this software reads format " + FORMAT);
        }
        Segment segment = new Segment(file, header);
        if (segment.number != number || segment.previousConfiguration >= segment.firstIndex) {
            throw new DamagedLogException(file + " has the header of another segment");
        }
        return segment;
    }

    private static int crcOfHeader(byte[] header) {
        CRC32C crc = new CRC32C();
        crc.update(header, 0, HEADER_BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }

    static Path path(Path directory, long number) {
        return directory.resolve(number + ".segment");
    }

    /** Returns the numbers of the segments in a directory, ascending. */
    static List<Long> numbersIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> Long.parseLong(name.group(1)))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the index after the last intact entry. */
    synchronized long nextIndex() throws IOException {
        scan();
        return firstIndex + count;
    }

    /** Returns the offset after the last intact entry. */
    synchronized int end() throws IOException {
        scan();
        return end;
    }

    /** Returns the offset at which the append of the last intact entry started. */
    synchronized int lastAppend() throws IOException {
        scan();
        return lastAppend;
    }

    /** Estimates the size of the entries without a scan. */
    synchronized long usedBytes() {
        return end > 0 ? end : file.toFile().length();
    }

    /** Returns the indexes of the intact configuration entries. */
    synchronized List<Long> configurations() throws IOException {
        scan();
        return List.copyOf(configurations);
    }

    private void scan() throws IOException {
        if (end > 0) {
            return;
        }
        end = HEADER_BYTES;
        try (DataInputStream in = new DataInputStream(streamFrom(end))) {
            long bytes = Files.size(file);
            for (SegmentRecord next; (next = SegmentRecord.read(in, end, bytes, salt)) != null; ) {
                add(next);
            }
        } catch (IOException e) {
            end = 0;
            count = 0;
            configurations.clear();
            throw e;
        }
    }

    private InputStream streamFrom(int place) throws IOException {
        FileInputStream in = new FileInputStream(file.toFile());
        try {
            in.skipNBytes(place);
        } catch (IOException e) {
            in.close();
            throw e;
        }
        return new BufferedInputStream(in, BUFFER_BYTES);
    }

    /** Registers the next record, which must already be in the file. */
    synchronized void add(SegmentRecord record) throws IOException {
        long index = firstIndex + count;
        if (!record.plain() && record.entry(index).getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
            configurations.add(index);
        }
        if (count == places.length) {
            places = Arrays.copyOf(places, Math.max(64, 2 * count));
        }
        places[count++] = record.place();
        end = record.end();
        lastAppend = record.append();
    }

    LogEntry read(long index) throws IOException {
        SegmentRecord record = recordAt(placeOf(index));
        if (record == null) {
            throw new DamagedLogException(file + " is damaged at entry " + index);
        }
        return record.entry(index);
    }

    private synchronized int placeOf(long index) throws IOException {
        if (index >= nextIndex()) {
            throw new DamagedLogException(file + " is damaged or cut at byte " + end + ", before entry " + index);
        }
        return places[(int) (index - firstIndex)];
    }

    private @Nullable SegmentRecord recordAt(int place) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(place);
            return SegmentRecord.read(in, place, in.length(), salt);
        }
    }

    /**
     * Returns how many bytes an interrupted append has left after the last intact entry.
     *
     * @throws IOException if a later append follows them, which proves that they were synced and are damaged
     */
    int tornBytes() throws IOException {
        int intact = end();
        int torn = 0;
        try (InputStream in = streamFrom(intact)) {
            int word = 0;
            for (int after = intact + 1, next; (next = in.read()) >= 0; after++) {
                torn = next == 0 ? torn : after - intact;
                word = word << Byte.SIZE | next;
                int place = after - Integer.BYTES - SegmentRecord.PLACE_AT;
                SegmentRecord found = word == place && place > intact ? recordAt(place) : null;
                if (found != null && found.append() > intact) {
                    throw new DamagedLogException(file + " is damaged at byte " + intact
                            + ", and later writes prove that this part had been synchronised");
                }
            }
        }
        return torn;
    }
}
