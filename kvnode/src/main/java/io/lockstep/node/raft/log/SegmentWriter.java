package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends entries to the newest segment, and syncs the file once per append. Only JRaft's log thread calls this class.
 *
 * <p>A sync is more expensive if the file has grown, because it must then also write the file system's metadata. When a
 * small append comes close to the end of the file, the writer therefore preallocates more space by writing zeros. The
 * following appends overwrite the zeros, and do not grow the file.
 */
final class SegmentWriter implements AutoCloseable {
    static final int BUFFER_BYTES = 256 << 10;

    /** For larger appends, the zeros would cost more than they save. */
    private static final int SMALL_APPEND_BYTES = 32 << 10;

    /**
     * More space is preallocated while this many bytes are still left, so that the entry that raises the NOSPACE alarm
     * fits even on a full disk.
     */
    private static final int RESERVE_BYTES = 8 << 10;

    private static final int ZERO_BYTES = (128 << 10) + RESERVE_BYTES;

    /**
     * Zeros are written in pages. Linux caches a larger write as one large page, which each later sync would scan in
     * full.
     */
    private static final int PAGE_BYTES = 4 << 10;

    private static final byte[] ZERO_PAGE = new byte[PAGE_BYTES];

    private final Segment segment;
    private final ByteBuffer buffer;
    private final FileChannel channel;
    /** The offset in the file of the buffer's first byte. */
    private long position;

    private long fileBytes;

    /**
     * Opens a segment for appending. It removes everything after the last intact record, so that no leftover part of an
     * interrupted append can later be mistaken for a record. It also writes and syncs the last append again, because
     * after a kill or a failed sync, that append may exist only in the page cache.
     *
     * @param buffer a direct buffer, which all writers of a log use in turn
     */
    SegmentWriter(Segment segment, ByteBuffer buffer) throws IOException {
        this.segment = segment;
        this.buffer = buffer;
        this.fileBytes = segment.end();
        RandomAccessFile file = new RandomAccessFile(segment.file.toFile(), "rw");
        try {
            if (file.length() > Segment.HEADER_BYTES) { // the header was synced before the file got its name
                byte[] lastAppend = new byte[segment.end() - segment.lastAppend()];
                file.seek(segment.lastAppend());
                file.readFully(lastAppend);
                file.seek(segment.lastAppend());
                file.write(lastAppend);
                file.setLength(fileBytes);
                file.getFD().sync();
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        this.channel = file.getChannel();
    }

    /** @throws DiskFullException if the entries don't fit; the next append must then have the same entries */
    void append(List<LogEntry> entries) throws IOException {
        int start = segment.end();
        int end = start;
        List<SegmentRecord> records = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            SegmentRecord record = SegmentRecord.of(entry, end, start);
            records.add(record);
            end = record.end();
        }
        if (end + RESERVE_BYTES > fileBytes && end - start < SMALL_APPEND_BYTES) {
            preallocate(end + ZERO_BYTES);
        }
        try {
            write(records, start);
        } catch (IOException e) {
            throw DiskFullException.ifFull(e, segment.file, end - start);
        }
        channel.force(false);
        fileBytes = Math.max(fileBytes, position);
        for (SegmentRecord record : records) {
            segment.add(record);
        }
    }

    /** Stops early on a full disk, where the entries may still fit. */
    private void preallocate(long upTo) throws IOException {
        position = fileBytes;
        buffer.clear();
        try {
            while (position + PAGE_BYTES <= upTo) {
                put(ByteBuffer.wrap(ZERO_PAGE, 0, PAGE_BYTES - (int) (position % PAGE_BYTES)));
                drain();
            }
        } catch (IOException e) {
            if (!DiskFullException.isFull(e, segment.file, PAGE_BYTES)) {
                throw e;
            }
        }
        fileBytes = position;
    }

    private void write(List<SegmentRecord> records, int start) throws IOException {
        position = start;
        buffer.clear();
        for (SegmentRecord record : records) {
            put(record.head(segment.salt));
            put(record.body());
        }
        drain();
    }

    private void put(ByteBuffer bytes) throws IOException {
        for (int from = bytes.position(); from < bytes.limit(); ) {
            if (!buffer.hasRemaining()) {
                drain();
            }
            int length = Math.min(buffer.remaining(), bytes.limit() - from);
            buffer.put(buffer.position(), bytes, from, length).position(buffer.position() + length);
            from += length;
        }
    }

    private void drain() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            position += channel.write(buffer, position);
        }
        buffer.clear();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
