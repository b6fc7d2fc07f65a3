package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.lockstep.api.RangeResponse;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file with the key-value pairs of a response that is too large for memory, in wire format. The file is
 * unlinked before the first write, so its space is freed when it is closed or the process crashes. One thread writes
 * it, then another one reads it.
 */
public final class ResponseSpillFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseSpillFile.class);
    private static final int BUFFER_BYTES = 256 << 10;

    /** A range of bytes in the file. */
    record Section(long from, long to) {
        long sizeBytes() {
            return to - from;
        }
    }

    private final FileChannel file;
    private final LongConsumer growth;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final byte[] head = new byte[16];
    private long writtenBytes;
    private long grownBytes;

    private ResponseSpillFile(FileChannel file, LongConsumer growth) {
        this.file = file;
        this.growth = growth;
    }

    /**
     * Creates the file.
     *
     * @param path an unused path; the file is unlinked before this method returns
     * @param growth called with the number of bytes before the file grows; it may block, or refuse with a KvException.
     *     On close it is called with the negated total
     */
    public static ResponseSpillFile create(Path path, LongConsumer growth) {
        try {
            return new ResponseSpillFile(
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE),
                    growth);
        } catch (IOException e) {
            throw noSpace(e);
        }
    }

    /** Returns the number of bytes written so far, which is the offset of the next row. */
    long position() {
        return writtenBytes;
    }

    /** Appends a serialised KeyValue as a field of a RangeResponse. */
    void addRow(byte[] encoded) {
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(head);
            out.writeTag(RangeResponse.KVS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(encoded.length);
            add(head, out.getTotalBytesWritten());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        add(encoded, encoded.length);
    }

    void addRow(ByteString encoded) {
        addRow(encoded.toByteArray());
    }

    void addFields(MessageLite fields) {
        byte[] encoded = fields.toByteArray();
        add(encoded, encoded.length);
    }

    /** Appends a copy of a section that is already in the file. */
    void addAgain(Section section) {
        byte[] bytes = new byte[Math.toIntExact(section.sizeBytes())];
        ByteBuffer target = ByteBuffer.wrap(bytes);
        while (target.hasRemaining()) {
            read(target, section.from() + target.position());
        }
        add(bytes, bytes.length);
    }

    private void add(byte[] bytes, int length) {
        int done = 0;
        while (done < length) {
            if (!buffer.hasRemaining()) {
                flush();
            }
            int step = Math.min(buffer.remaining(), length - done);
            buffer.put(bytes, done, step);
            done += step;
        }
        writtenBytes += length;
    }

    /** Writes out the buffer, so that everything appended so far can be read. */
    void flush() {
        buffer.flip();
        try {
            growth.accept(buffer.remaining());
            grownBytes += buffer.remaining();
            while (buffer.hasRemaining()) {
                file.write(buffer);
            }
        } catch (IOException e) {
            throw noSpace(e);
        }
        buffer.clear();
    }

    /** Reads at least one byte from the given position. */
    void read(ByteBuffer target, long position) {
        try {
            if (file.read(target, position) < 0) {
                throw new IllegalStateException("an answer ends at " + position + " of " + writtenBytes + " bytes");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("an answer can't be read back", e);
        }
    }

    private static KvException noSpace(IOException e) {
        return new KvException.Failed(KvError.ANSWER_NOT_WRITTEN, ExceptionMessages.of(e));
    }

    /**
     * Does not block, because event loops call it, and freeing the file's blocks waits for the disk. The threads don't
     * pile up on a hung disk, since no further file can be created there.
     */
    @Override
    public void close() {
        DaemonThreads.newThread(this::closeFile, "lockstep-answer-close").start();
        growth.accept(-grownBytes);
    }

    private void closeFile() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("the file of a large answer can't be closed: {}; check the disk", ExceptionMessages.of(e));
        }
    }
}
