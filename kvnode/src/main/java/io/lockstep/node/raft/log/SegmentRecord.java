package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.v2.V2Decoder;
import com.alipay.sofa.jraft.entity.codec.v2.V2Encoder;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One log entry as it is stored in a {@link Segment}: a fixed-size head, followed by the body. The head does not
 * contain the entry's index, which follows from the record's position among the segment's records.
 *
 * @param place the offset of this record in its file. When a file is searched for records, this field distinguishes a
 *     real head from arbitrary bytes
 * @param append the offset of the first record that was written by the same append. Everything before that offset had
 *     been synced before the append began
 * @param checksum JRaft's checksum of the entry, which the other members verify
 * @param plain whether the body is just the entry's data. If false, the body is JRaft's encoding of the whole entry
 */
record SegmentRecord(int place, int append, long term, long checksum, boolean plain, ByteBuffer body) {
    /** CRC32C, place, append and length (4 bytes each), term and checksum (8 bytes each), plain (1 byte). */
    static final int HEAD_BYTES = 33;

    /** The offset of the field {@code place} within a head. */
    static final int PLACE_AT = Integer.BYTES;

    static SegmentRecord of(LogEntry entry, int place, int append) {
        boolean plain = entry.getType() == EntryType.ENTRY_TYPE_DATA && entry.hasChecksum() && entry.getData() != null;
        ByteBuffer body = plain ? entry.sliceData() : ByteBuffer.wrap(V2Encoder.INSTANCE.encode(entry));
        return new SegmentRecord(place, append, entry.getId().getTerm(), entry.getChecksum(), plain, body);
    }

    /** Reads the record at the input's position. Returns null if the bytes are not an intact record of this segment. */
    static @Nullable SegmentRecord read(DataInput in, int place, long fileBytes, int salt) throws IOException {
        long left = fileBytes - place - HEAD_BYTES;
        if (left < 0) {
            return null;
        }
        byte[] bytes = new byte[HEAD_BYTES];
        in.readFully(bytes);
        ByteBuffer head = ByteBuffer.wrap(bytes);
        int crc = head.getInt();
        int claimed = head.getInt();
        int append = head.getInt();
        int length = head.getInt();
        if (claimed != place || append > place || append < Segment.HEADER_BYTES || length < 0 || length > left) {
            return null;
        }
        byte[] body = new byte[length];
        in.readFully(body);
        return crc == crc(salt, bytes, ByteBuffer.wrap(body))
                ? new SegmentRecord(
                        place, append, head.getLong(), head.getLong(), head.get() != 0, ByteBuffer.wrap(body))
                : null;
    }

    /** @param salt the segment's random number, so that user values and old blocks are never mistaken for a record */
    ByteBuffer head(int salt) {
        byte[] bytes = new byte[HEAD_BYTES];
        ByteBuffer head = ByteBuffer.wrap(bytes)
                .position(PLACE_AT)
                .putInt(place)
                .putInt(append)
                .putInt(body.remaining())
                .putLong(term)
                .putLong(checksum)
                .put((byte) (plain ? 1 : 0));
        return head.putInt(0, crc(salt, bytes, body.duplicate())).flip();
    }

    private static int crc(int salt, byte[] head, ByteBuffer body) {
        CRC32C crc = new CRC32C();
        crc.update(head, PLACE_AT, HEAD_BYTES - PLACE_AT);
        crc.update(body);
        return (int) crc.getValue() ^ salt;
    }

    /** Returns the offset of the next record. */
    int end() {
        return Math.addExact(place + HEAD_BYTES, body.remaining());
    }

    LogEntry entry(long index) throws IOException {
        if (plain) {
            LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
            entry.setId(new LogId(index, term));
            entry.setChecksum(checksum);
            entry.setData(body);
            return entry;
        }
        byte[] encoded = new byte[body.remaining()];
        body.duplicate().get(encoded);
        LogEntry entry = V2Decoder.INSTANCE.decode(encoded);
        if (entry == null || entry.getId().getIndex() != index) {
            throw new DamagedLogException("the record at byte " + place + " is not entry " + index);
        }
        return entry;
    }
}
