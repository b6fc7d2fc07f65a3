package io.lockstep.node.state.mvcc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * The pairs of a {@code RangeResponse} in their wire format, in a series of buffers that the caller provides. RocksDB
 * copies a row straight into a direct buffer, so a list makes no garbage. Only a large value, or a row that straddles two
 * buffers, passes through the heap. All buffers but the last are full. One thread uses an instance.
 */
public final class PairBuffer {
    private static final byte TAG = RangeResponse.KVS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int MAX_PREFIX_BYTES = 6;

    private final Supplier<ByteBuffer> buffers;
    private ByteBuffer last = ByteBuffer.allocate(0);
    private int sizeBytes;

    /** The tag and size come before a row, but its size is known only after the copy. So the last row's is assumed. */
    private int expectedPrefixBytes = 2;

    /** @param buffers returns an empty buffer on each call */
    public PairBuffer(Supplier<ByteBuffer> buffers) {
        this.buffers = buffers;
    }

    /** Whether the request asks for a range of whole pairs in their stored order. */
    public static boolean supports(RangeRequest request) {
        RangeSortAndLimit sortAndLimit = RangeSortAndLimit.of(request);
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        return !range.isEmpty()
                && !range.single()
                && !sortAndLimit.sorted()
                && sortAndLimit.filter().passesAll()
                && !request.getKeysOnly()
                && !request.getCountOnly();
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /** Adds a serialised {@code KeyValue}. */
    void add(byte[] pair) {
        putPrefix(pair.length);
        for (int from = 0; from < pair.length; ) {
            int length = Math.min(withSpace().remaining(), pair.length - from);
            last.put(pair, from, length);
            from += length;
        }
    }

    /** Adds the cursor's row. If this returns false, nothing was added, and the caller must use {@link #add}. */
    boolean tryCopy(Cursor row) {
        if (last.remaining() <= MAX_PREFIX_BYTES) {
            return false;
        }
        int start = last.position();
        int rowStart = start + expectedPrefixBytes;
        int size = row.copyValue(last.position(rowStart));
        last.clear().position(start);
        if (prefixBytes(size) != expectedPrefixBytes
                || size > last.capacity() - rowStart
                || LargeValues.isStub(last, rowStart)) {
            return false;
        }
        putPrefix(size);
        last.position(rowStart + size);
        return true;
    }

    private void putPrefix(int size) {
        expectedPrefixBytes = prefixBytes(size);
        sizeBytes += expectedPrefixBytes + size;
        withSpace().put(TAG);
        int rest = size;
        for (; rest >= 0x80; rest >>>= 7) {
            withSpace().put((byte) (rest | 0x80));
        }
        withSpace().put((byte) rest);
    }

    private static int prefixBytes(int size) {
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(size);
    }

    private ByteBuffer withSpace() {
        if (!last.hasRemaining()) {
            last = buffers.get();
        }
        return last;
    }
}
