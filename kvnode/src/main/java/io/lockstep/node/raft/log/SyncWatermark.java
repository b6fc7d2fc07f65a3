package io.lockstep.node.raft.log;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sync watermark: the last durable entry of the log. Its file, {@code log.mark}, also holds the last applied entry.
 *
 * <p><b>Problem.</b> If the end of the log is cut off at a record boundary, or its last record is damaged, the rest
 * looks like an intact but shorter log. RocksDB can't detect that. If the lost part had replaced entries, those return,
 * and the log is not even shorter. Only their terms differ.
 *
 * <p><b>Rule.</b> The watermark is raised after an append is synced. The watermark itself is not synced, so after a
 * power cut it may be too low, but never too high. A low watermark only weakens the check. Before the log is truncated
 * on purpose, the watermark is lowered and synced.
 *
 * <p>One aligned word holds the index (48 bits) and its checksum (16 bits), so a half-written watermark is never read.
 * A second word holds the term and a checksum (32 bits each). That checksum covers the index too, because releases
 * before 0.5.0 write only the first word. If it does not match, the term is unknown.
 *
 * <p>A third word has the last applied entry, for {@link #applied}: its index (48 bits), and a checksum of index and
 * term (16 bits). The apply thread writes that word, and the log thread the others.
 */
final class SyncWatermark implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SyncWatermark.class);
    private static final int SIZE = 24;
    private static final int TERM_AT = 8;
    private static final int APPLIED_AT = 16;

    private final ByteBuffer memory;

    /** Null if the memory is the mapped file. Windows can't delete a mapped file, and Java can't end a mapping. */
    private final @Nullable RandomAccessFile unmapped;

    /** Guarded by this, like the unmapped file: the log thread, the apply thread and a background thread use it. */
    private boolean closed;

    private SyncWatermark(ByteBuffer memory, @Nullable RandomAccessFile unmapped) {
        this.memory = memory;
        this.unmapped = unmapped;
    }

    static SyncWatermark open(Path file) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            if (access.length() < SIZE) {
                access.setLength(SIZE);
                access.getFD().sync();
            }
            return PosixFiles.isSupportedAt(file)
                    ? new SyncWatermark(access.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, SIZE), null)
                    : new SyncWatermark(
                            ByteBuffer.allocate(SIZE)
                                    .putLong(access.readLong())
                                    .putLong(access.readLong())
                                    .putLong(access.readLong()),
                            new RandomAccessFile(file.toFile(), "rw"));
        }
    }

    /** Returns the watermark's index; 0 if none was written, or if it is damaged. */
    long index() {
        long word = memory.getLong(0);
        long index = word >>> 16;
        return word == wordOf(index) ? index : 0;
    }

    /** Returns the term of the watermark's entry; 0 if it is unknown. */
    long term() {
        long word = memory.getLong(TERM_AT);
        long term = word >>> Integer.SIZE;
        return word == wordOf(index(), term) ? term : 0;
    }

    /** Raises the watermark. Call it only after the log is durable up to the index. */
    void raise(long index, long term) {
        memory.putLong(0, wordOf(index)).putLong(TERM_AT, wordOf(index, term));
        writeUnmapped();
    }

    /** Records that an entry of this log is applied, and so committed. */
    void noteApplied(long index, long term) {
        memory.putLong(APPLIED_AT, appliedWordOf(index, term));
        writeUnmapped();
    }

    /** Returns the applied index; 0 if its word is damaged, or if the log has another entry there, or none. */
    long applied(LongUnaryOperator termInLog) {
        long word = memory.getLong(APPLIED_AT);
        long index = word >>> 16;
        long term = index == 0 ? 0 : termInLog.applyAsLong(index);
        return term != 0 && word == appliedWordOf(index, term) ? index : 0;
    }

    private void writeUnmapped() {
        if (unmapped != null) {
            onOpenFile(() -> {
                unmapped.seek(0);
                unmapped.write(Bytes.concat(wordAt(0), wordAt(TERM_AT), wordAt(APPLIED_AT)));
            });
        }
    }

    private byte[] wordAt(int offset) {
        return Longs.toByteArray(memory.getLong(offset));
    }

    /** Lowers the watermark durably. Call it before removing the entries after the index. */
    void lower(long index) {
        if (index < index()) {
            raise(index, 0);
            sync();
        }
    }

    /** Blocks. Any thread may call this. */
    void sync() {
        if (unmapped == null) {
            ((MappedByteBuffer) memory).force();
        } else {
            onOpenFile(() -> unmapped.getFD().sync());
        }
    }

    /** Only logs a warning if the sync fails. A low watermark is safe, and the caller must still close the log. */
    @Override
    public synchronized void close() {
        try (unmapped) {
            sync();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the log's watermark file can't be synced: {}; check the disk", ExceptionMessages.of(e));
        }
        closed = true;
    }

    private interface FileStep {
        void run() throws IOException;
    }

    private synchronized void onOpenFile(FileStep step) {
        try {
            if (!closed) {
                step.run();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the log's watermark file can't be written", e);
        }
    }

    private static long wordOf(long index) {
        return index << 16 | (crcOf(index) & 0xffff);
    }

    private static long wordOf(long index, long term) {
        return term << Integer.SIZE | crcOf(index, term);
    }

    private static long appliedWordOf(long index, long term) {
        return index << 16 | (crcOf(index, term) & 0xffff);
    }

    private static long crcOf(long... numbers) {
        CRC32C crc = new CRC32C();
        for (long number : numbers) {
            for (int shift = 40; shift >= 0; shift -= 8) {
                crc.update((int) (number >>> shift));
            }
        }
        return crc.getValue();
    }
}
