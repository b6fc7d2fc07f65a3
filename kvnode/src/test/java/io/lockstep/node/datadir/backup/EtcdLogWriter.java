package io.lockstep.node.datadir.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Writes logs in etcd's format that a single real etcd would not leave: with overwritten entries, several files, or
 * gaps.
 */
public final class EtcdLogWriter {
    private final Path directory;
    private final CRC32C crc = new CRC32C();
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private int number;
    private long firstIndex;

    public EtcdLogWriter(Path directory) {
        this.directory = directory;
        record(4, ByteString.EMPTY);
    }

    /** Builds a message with these fields, numbered from 1. Each is a number or a byte string. */
    public static ByteString message(Object... fields) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < fields.length; i++) {
            if (fields[i] instanceof ByteString bytes) {
                message.mergeLengthDelimitedField(i + 1, bytes);
            } else {
                message.addField(
                        i + 1,
                        UnknownFieldSet.Field.newBuilder()
                                .addVarint(((Number) fields[i]).longValue())
                                .build());
            }
        }
        return message.build().toByteString();
    }

    public EtcdLogWriter entry(long term, long index, ByteString request) {
        return record(2, message(0, term, index, request));
    }

    EtcdLogWriter entry(long term, long index, String request) {
        return entry(term, index, ByteString.copyFromUtf8(request));
    }

    EtcdLogWriter committed(long index) {
        return record(3, message(1, 1, index));
    }

    public EtcdLogWriter snapshot(long term, long index) {
        return record(5, message(index, term));
    }

    private EtcdLogWriter record(int kind, ByteString data) {
        crc.update(data.toByteArray());
        ByteString record = message(kind, crc.getValue(), data);
        long padding = -record.size() & 7;
        long frame = record.size() | (padding == 0 ? 0 : (0x80 | padding) << 56);
        file.writeBytes(ByteBuffer.allocate(8)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(frame)
                .array());
        file.writeBytes(record.toByteArray());
        file.writeBytes(new byte[(int) padding]);
        return this;
    }

    /** Ends the file, and begins one whose first entry will have this index. */
    Path cut(long nextIndex) throws IOException {
        Path written =
                Files.write(directory.resolve("%016x-%016x.wal".formatted(number++, firstIndex)), file.toByteArray());
        firstIndex = nextIndex;
        file.reset();
        record(4, ByteString.EMPTY);
        return written;
    }

    /** Writes the last file, with zeros at its end. */
    public Path end() throws IOException {
        file.writeBytes(new byte[2048]);
        return cut(0);
    }
}
