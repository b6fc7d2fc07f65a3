package io.lockstep.node.state.mvcc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ResponseSpillFile.Section;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A serialised response whose key-value pairs are spilled to a file, while its other fields are in memory. This works
 * because protobuf merges the concatenated parts of a message. One thread reads it once, from beginning to end.
 */
public final class SpilledResponse implements ReadableByteChannel {
    /** The largest possible protobuf message, and the most that gRPC clients usually accept. */
    static final long MAX_BYTES = Integer.MAX_VALUE;

    private record Part(byte @Nullable [] bytes, Section section) {}

    private final ResponseSpillFile file;
    private final List<Part> parts = new ArrayList<>();
    private long sizeBytes;
    private int part;
    private long readOfPart;
    private boolean open = true;

    SpilledResponse(ResponseSpillFile file) {
        this.file = file;
    }

    /**
     * Writes a response that ends with a long list.
     *
     * @param parts passes on messages of the response's type, in the order of their fields
     */
    public static SpilledResponse ofParts(ResponseSpillFile file, Consumer<Consumer<MessageLite>> parts) {
        long from = file.position();
        parts.accept(file::addFields);
        file.flush();
        return new SpilledResponse(file).add(new Section(from, file.position()));
    }

    SpilledResponse add(MessageLite fields) {
        return add(fields.toByteArray());
    }

    private SpilledResponse add(byte[] bytes) {
        return add(new Part(bytes, new Section(0, bytes.length)));
    }

    SpilledResponse add(Section rows) {
        return add(new Part(null, rows));
    }

    private SpilledResponse add(Part next) {
        if (next.section().sizeBytes() > 0) {
            parts.add(next);
            sizeBytes += next.section().sizeBytes();
        }
        return this;
    }

    /** Appends another message as a field of this one. */
    SpilledResponse add(int fieldNumber, SpilledResponse field) {
        requirePossible(sizeBytes + field.sizeBytes);
        byte[] head = new byte
                [CodedOutputStream.computeTagSize(fieldNumber)
                        + CodedOutputStream.computeUInt32SizeNoTag((int) field.sizeBytes)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(head);
            out.writeTag(fieldNumber, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag((int) field.sizeBytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        add(head);
        parts.addAll(field.parts);
        sizeBytes += field.sizeBytes;
        return this;
    }

    static void requirePossible(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new KvException.Rejected(KvError.ANSWER_TOO_LONG);
        }
    }

    public int sizeBytes() {
        requirePossible(sizeBytes);
        return (int) sizeBytes;
    }

    @Override
    public int read(ByteBuffer target) {
        if (part == parts.size()) {
            return -1;
        }
        Part current = parts.get(part);
        Section section = current.section();
        int before = target.position();
        int most = (int) Math.min(target.remaining(), section.sizeBytes() - readOfPart);
        if (current.bytes() != null) {
            target.put(current.bytes(), (int) readOfPart, most);
        } else {
            int limit = target.limit();
            target.limit(before + most);
            file.read(target, section.from() + readOfPart);
            target.limit(limit);
        }
        int read = target.position() - before;
        readOfPart += read;
        if (readOfPart == section.sizeBytes()) {
            part++;
            readOfPart = 0;
        }
        return read;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    /** Frees the disk space. Calling it again has no effect. */
    @Override
    public void close() {
        if (open) {
            open = false;
            file.close();
        }
    }
}
