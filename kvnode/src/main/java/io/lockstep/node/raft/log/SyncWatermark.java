package io.lockstep.node.raft.log;

import com.google.common.io.Closer;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sync watermark, which records the last entry of the log that is known to be durable. Its file, {@code log.mark},
 * also records the last applied entry.
 *
 * <p><b>Problem.</b> If the end of the log is cut off at a record boundary, or if its last record is damaged, the
 * remainder looks like an intact but shorter log. If the lost part had replaced older entries, those older entries
 * reappear. The log is then not even shorter, and only the terms of its last entries are wrong.
 *
 * <p><b>Rule.</b> The watermark is raised after each append has been synced. The write of the watermark itself is not
 * synced, so after a power cut the watermark may be too low, but never too high. A watermark that is too low only makes
 * the check weaker. Before the log is truncated on purpose, the watermark is lowered and synced.
 *
 * <p><b>Format.</b> The file consists of three aligned 64-bit words:
 *
 * <ul>
 *   <li>The first word contains the watermark's index (48 bits) and a checksum of that index (16 bits). Because both
 *       are in one word, a half-written watermark is never read.
 *   <li>The second word contains the term and a checksum (32 bits each). This checksum covers the index too, because
 *       releases before 0.5.0 update only the first word. If the checksum does not match, the term is treated as
 *       unknown.
 *   <li>The third word records the last applied entry, which {@link #applied} returns. It contains that entry's index
 *       (48 bits), and a checksum of its index and term (16 bits).
 * </ul>
 *
 * <p>The log thread writes the first two words, and the apply thread writes the third.
 *
 * <p><b>File access.</b> The file is not memory-mapped. If the disk hangs, a thread that writes to a mapping blocks in
 * a page fault, where it can't reach a JVM safepoint. The next garbage collection would wait for that thread, and so
 * stop all other threads. This class does not use a {@code FileChannel} either, because an interrupt would close the
 * channel. Each thread has its own file descriptor, so that a write never waits for another thread's sync.
 */
final class SyncWatermark implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SyncWatermark.class);
    private static final int SIZE = 24;
    private static final int TERM_AT = 8;
    private static final int APPLIED_AT = 16;

    private final ByteBuffer memory = ByteBuffer.allocate(SIZE);
    private final Descriptor logThread;
    private final Descriptor applyThread;
    private final Descriptor syncThread;

    /** Set by the log thread and the apply thread after a write, and cleared by the thread that syncs. */
    private volatile boolean dirty;

    private SyncWatermark(Path file, Closer opened) throws IOException {
        logThread = opened.register(new Descriptor(file));
        applyThread = opened.register(new Descriptor(file));
        syncThread = opened.register(new Descriptor(file));
        int length = (int) Math.min(SIZE, logThread.file.length());
        logThread.file.readFully(memory.array(), 0, length);
        logThread.write(length, SIZE); // allocates the block of a new file while the disk has space
    }

    static SyncWatermark open(Path file) throws IOException {
        Closer opened = Closer.create();
        try {
            return new SyncWatermark(file, opened);
        } catch (IOException e) {
            opened.close();
            throw e;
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
        set(index, term);
        logThread.tryWrite(0, APPLIED_AT);
    }

    private void set(long index, long term) {
        memory.putLong(0, wordOf(index)).putLong(TERM_AT, wordOf(index, term));
    }

    /** Records that an entry of this log is applied, and so committed. */
    void noteApplied(long index, long term) {
        memory.putLong(APPLIED_AT, appliedWordOf(index, term));
        applyThread.tryWrite(APPLIED_AT, SIZE);
    }

    /** Returns the applied index; 0 if its word is damaged, or if the log has another entry there, or none. */
    long applied(LongUnaryOperator termInLog) {
        long word = memory.getLong(APPLIED_AT);
        long index = word >>> 16;
        long term = index == 0 ? 0 : termInLog.applyAsLong(index);
        return term != 0 && word == appliedWordOf(index, term) ? index : 0;
    }

    /** Lowers the watermark durably. Call it before removing the entries after the index. */
    void lower(long index) throws IOException {
        if (index < index()) {
            set(index, 0);
            synchronized (logThread) { // a close in between would skip the sync
                logThread.write(0, APPLIED_AT);
                logThread.sync();
            }
        }
    }

    /** Blocks, unless nothing was written since the last call began. Any thread may call this. */
    void sync() {
        try {
            if (dirty) {
                dirty = false;
                syncThread.sync();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Only logs a warning if the sync fails. A low watermark is safe, and the caller must still close the log. */
    @Override
    public void close() {
        try (logThread;
                applyThread;
                syncThread) {
            sync();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the log's watermark file can't be synced: {}; check the disk", ExceptionMessages.of(e));
        }
    }

    /** One thread's access to the file. That thread shares the lock only with the thread that closes the log. */
    private final class Descriptor implements Closeable {
        private final RandomAccessFile file;
        private boolean closed;
        private boolean warned;

        Descriptor(Path path) throws IOException {
            file = new RandomAccessFile(path.toFile(), "rw");
        }

        synchronized void write(int from, int to) throws IOException {
            file.seek(from);
            file.write(memory.array(), from, to - from);
        }

        /**
         * A full copy-on-write file system refuses even this write. The file then keeps a lower index, which is safe.
         */
        synchronized void tryWrite(int from, int to) {
            try {
                write(from, to);
                dirty = true;
            } catch (IOException e) {
                if (!closed && !warned) {
                    warned = true;
                    LOG.warn("the log's watermark file can't be written: {}; check the disk", ExceptionMessages.of(e));
                }
            }
        }

        synchronized void sync() throws IOException {
            if (!closed) {
                file.getFD().sync();
            }
        }

        @Override
        public synchronized void close() throws IOException {
            closed = true;
            file.close();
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
