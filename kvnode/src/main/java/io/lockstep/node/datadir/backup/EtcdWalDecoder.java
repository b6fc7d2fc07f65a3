package io.lockstep.node.datadir.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records in the files of etcd's log, and checks their checksums.
 *
 * <pre>
 * frame   length of the record (7 bytes, little-endian), 0x80 + length of the padding or 0 (1 byte), record, padding
 * record  1: kind, 2: CRC-32C of the data of all records up to this one, in all files, 3: data
 * </pre>
 *
 * Each file begins with a record that holds only the running checksum. The last file ends in zeros. A crash may leave a
 * record there of which some sectors were never written. That record was never acknowledged, so it is dropped if
 * nothing follows it.
 */
final class EtcdWalDecoder {
    private static final int CHECKSUM_KIND = 4;
    private static final int SECTOR_BYTES = 512;
    /** The size that etcd preallocates for a log file. Only the file's last records can make it larger. */
    private static final long ALLOCATED_BYTES = 64_000_000;

    /**
     * More than etcd buffers of its log. It begins the next file once the bytes that have left the buffer fill this
     * one, so the newest file may be full, but not by more than this.
     */
    private static final long UNWRITTEN_BYTES = 256 << 10;

    private static final int MAX_RECORD_BYTES = 128 << 20;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int CASTAGNOLI = 0x82F63B78;

    @FunctionalInterface
    interface Records {
        void accept(long kind, ProtobufFields data) throws IOException;
    }

    private final Records records;
    private final CRC32C crc = new CRC32C();
    private boolean isSeeded;

    private EtcdWalDecoder(Records records) {
        this.records = records;
    }

    /**
     * @param files consecutive files that end with the newest one of the log
     */
    static void read(List<Path> files, Records records) throws IOException {
        EtcdWalDecoder reader = new EtcdWalDecoder(records);
        for (int i = 0; i < files.size(); i++) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(files.get(i)), BUFFER_BYTES)) {
                reader.segment(files.get(i), in, i == files.size() - 1);
            }
        }
    }

    private void segment(Path file, InputStream in, boolean isLast) throws IOException {
        long size = Files.size(file);
        long at = 0;
        boolean isOverfull = false;
        while (at < size) {
            long frame = littleEndian(Arrays.copyOf(in.readNBytes(Long.BYTES), Long.BYTES))
                    .getLong();
            long length = frame & (-1L >>> Byte.SIZE);
            long padding = frame < 0 ? (frame >>> 56) & 7 : 0;
            if (frame == 0 && at > 0 && onlyZerosFollow(in)) {
                return;
            }
            if (frame == 0 || length > MAX_RECORD_BYTES) {
                throw damaged(file, at);
            }
            long end = at + Long.BYTES + length + padding;
            if (end > size) {
                if (isLast && size >= ALLOCATED_BYTES && mayBeTorn(in, at, size)) {
                    return;
                }
                throw new BackupException(file + " of etcd's log is cut off at byte " + size + ": copy it again");
            }
            byte[] bytes = in.readNBytes((int) (length + padding));
            ProtobufFields record = checked(UnsafeByteOperations.unsafeWrap(bytes, 0, (int) length), at == 0);
            if (record == null) {
                if (isLast && at > 0 && hasEmptySector(bytes, (int) length, at + Long.BYTES) && onlyZerosFollow(in)) {
                    return;
                }
                throw damaged(file, at);
            }
            if (at > 0) {
                pass(record, file, at);
            }
            isOverfull |= end >= ALLOCATED_BYTES && Math.max(length, end - ALLOCATED_BYTES) > UNWRITTEN_BYTES;
            at = end;
        }
        if (size == 0) {
            throw damaged(file, 0);
        }
        if (isLast && isOverfull) {
            throw new BackupException(
                    "etcd's log lacks the file after " + file.getFileName() + " in " + file.getParent()
                            + ", since that one is full: copy the whole data directory, or " + EtcdLog.ASK_ETCD);
        }
    }

    /**
     * Returns whether a record that extends past the end of a full file may be an interrupted write. If the file still
     * ends in zeros, the record's length is damaged instead.
     */
    private static boolean mayBeTorn(InputStream in, long at, long size) throws IOException {
        if (size > ALLOCATED_BYTES) {
            return true;
        }
        in.skipNBytes(Math.max(0, size - at - Long.BYTES - SECTOR_BYTES));
        return !onlyZerosFollow(in);
    }

    /** Returns null if the record does not parse, or if its checksum does not match. */
    private @Nullable ProtobufFields checked(ByteString bytes, boolean isFirst) {
        ProtobufFields record;
        try {
            record = ProtobufFields.of(bytes);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
        if (!isSeeded) {
            seed((int) record.number(2));
        }
        crc.update(record.bytes(3).toByteArray());
        return isFirst == (record.number(1) == CHECKSUM_KIND) && record.number(2) == crc.getValue() ? record : null;
    }

    private void pass(ProtobufFields record, Path file, long at) throws IOException {
        try {
            records.accept(record.number(1), ProtobufFields.of(record.bytes(3)));
        } catch (InvalidProtocolBufferException e) {
            throw damaged(file, at);
        }
    }

    /** Sets the CRC to a value. Java's CRC has no setter, so this feeds it four bytes that produce the value. */
    private void seed(int value) {
        int state = ~value;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            state = state < 0 ? (state ^ CASTAGNOLI) << 1 | 1 : state << 1;
        }
        crc.update(littleEndian(new byte[Integer.BYTES]).putInt(~state).array());
        isSeeded = true;
    }

    private static boolean hasEmptySector(byte[] bytes, int length, long position) {
        byte[] zeros = new byte[SECTOR_BYTES];
        for (int from = 0; from < length; ) {
            int count = (int) Math.min(length - from, SECTOR_BYTES - (position + from) % SECTOR_BYTES);
            if (Arrays.equals(bytes, from, from + count, zeros, 0, count)) {
                return true;
            }
            from += count;
        }
        return false;
    }

    private static boolean onlyZerosFollow(InputStream in) throws IOException {
        byte[] zeros = new byte[BUFFER_BYTES];
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            if (!Arrays.equals(buffer, 0, count, zeros, 0, count)) {
                return false;
            }
        }
        return true;
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static BackupException damaged(Path file, long at) {
        return new BackupException(file + " of etcd's log is damaged at byte " + at
                + ": use another member's directory. Otherwise keep a copy of this one, and " + EtcdLog.ASK_ETCD
                + "; etcd may drop all writes after the damage");
    }
}
