package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A serialised KeyValue whose numbers are parsed while its key and value stay in place. Most reads need at most the
 * numbers, and copy the serialised form unchanged. An instance built from a stub ({@link LargeValues}) has every field
 * except the value.
 */
public final class StoredKeyValue {
    /** What the key's row holds: the serialised pair, or a stub. */
    private final byte[] row;

    /** The serialised pair; without its value unless {@link #isWhole}. */
    private byte[] encoded;

    private boolean isWhole;

    /** Where a missing value can be read. */
    private @Nullable RowReader source;

    private int keyStart;
    private int keyEnd;
    private long createRevision;
    private long modRevision;
    private long version;
    private long lease;
    /** The offset after the last field that precedes the value and the lease. */
    private int keyOnlyEnd;
    /** The offset of the value field, including its tag. It equals {@link #valueEnd} if the value is empty. */
    private int valueFieldStart;

    private int valueStart;
    private int valueEnd;

    private StoredKeyValue(byte[] row, byte[] encoded, boolean isWhole) {
        this.row = row;
        this.encoded = encoded;
        this.isWhole = isWhole;
    }

    /** Parses a row without reading a large value. Asking for that value is an error. */
    static StoredKeyValue of(byte[] row) {
        return parsed(
                LargeValues.isStub(row)
                        ? new StoredKeyValue(row, Arrays.copyOfRange(row, LargeValues.HEAD_BYTES, row.length), false)
                        : new StoredKeyValue(row, row, true));
    }

    /** Parses a row that came from this reader, and reads its value if that is stored apart. */
    static StoredKeyValue whole(RowReader reader, byte[] row) {
        return parsed(new StoredKeyValue(row, LargeValues.whole(reader, row), true));
    }

    /**
     * Parses a row that came from this reader, and reads a large value only when it is needed. Call {@link #readValue}
     * before the result goes to another thread, or outlives the reader's state.
     */
    static StoredKeyValue onDemand(RowReader reader, byte[] row) {
        StoredKeyValue kv = of(row);
        kv.source = kv.isWhole ? null : reader;
        return kv;
    }

    /** Reads a large value, and keeps it. */
    void readValue() {
        if (!isWhole) {
            encoded = withValue().encoded;
            isWhole = true;
            source = null;
            parsed(this);
        }
    }

    /** Does not keep a large value, because a batch may hold thousands of stubs. */
    private StoredKeyValue withValue() {
        if (isWhole) {
            return this;
        }
        if (source == null) {
            throw new IllegalStateException("the large value of revision " + modRevision + " was not read");
        }
        return whole(source, row);
    }

    private static StoredKeyValue parsed(StoredKeyValue kv) {
        try {
            kv.readFields();
        } catch (IOException e) {
            throw new UncheckedIOException("a stored key-value pair does not parse", e);
        }
        return kv;
    }

    private void readFields() throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        while (true) {
            int fieldStart = in.getTotalBytesRead();
            int tag = in.readTag();
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 0 -> {
                    return;
                }
                case KeyValue.KEY_FIELD_NUMBER -> {
                    int length = in.readUInt32();
                    keyStart = in.getTotalBytesRead();
                    keyEnd = keyStart + length;
                    in.skipRawBytes(length);
                }
                case KeyValue.CREATE_REVISION_FIELD_NUMBER -> createRevision = in.readInt64();
                case KeyValue.MOD_REVISION_FIELD_NUMBER -> modRevision = in.readInt64();
                case KeyValue.VERSION_FIELD_NUMBER -> version = in.readInt64();
                case KeyValue.LEASE_FIELD_NUMBER -> lease = in.readInt64();
                case KeyValue.VALUE_FIELD_NUMBER -> {
                    int length = in.readUInt32();
                    valueFieldStart = fieldStart;
                    valueStart = in.getTotalBytesRead();
                    valueEnd = valueStart + length;
                    in.skipRawBytes(length);
                }
                default -> in.skipField(tag);
            }
            if (WireFormat.getTagFieldNumber(tag) < KeyValue.VALUE_FIELD_NUMBER) {
                keyOnlyEnd = in.getTotalBytesRead();
            }
        }
    }

    /**
     * Measures the key, the revisions and the version, with which a serialised pair begins.
     *
     * @param head the pair or its first bytes
     * @return their size, or -1 if the head ends before they do
     */
    static int bytesBeforeValue(byte[] head) {
        CodedInputStream in = CodedInputStream.newInstance(head);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                in.skipField(tag);
                if (WireFormat.getTagFieldNumber(tag) == KeyValue.VERSION_FIELD_NUMBER) {
                    return in.getTotalBytesRead();
                }
            }
            return -1;
        } catch (IOException endOfHead) {
            return -1;
        }
    }

    public byte[] key() {
        return Arrays.copyOfRange(encoded, keyStart, keyEnd);
    }

    public long createRevision() {
        return createRevision;
    }

    public long modRevision() {
        return modRevision;
    }

    public long version() {
        return version;
    }

    public long lease() {
        return lease;
    }

    /** Returns the value without copying it. */
    public ByteString value() {
        StoredKeyValue kv = withValue();
        return UnsafeByteOperations.unsafeWrap(kv.encoded, kv.valueStart, kv.valueEnd - kv.valueStart);
    }

    /** Compares the values as unsigned bytes. Unlike the comparator of {@link ByteString}, it allocates nothing. */
    int compareValueTo(StoredKeyValue other) {
        StoredKeyValue a = withValue();
        StoredKeyValue b = other.withValue();
        return Arrays.compareUnsigned(a.encoded, a.valueStart, a.valueEnd, b.encoded, b.valueStart, b.valueEnd);
    }

    byte[] row() {
        return row;
    }

    byte[] encoded() {
        return withValue().encoded;
    }

    /** Returns the stored size of the whole pair. */
    public int sizeBytes() {
        return isWhole ? encoded.length : LargeValues.sizeIn(row);
    }

    /** Returns the serialised pair without copying it. */
    ByteString encodedString() {
        return UnsafeByteOperations.unsafeWrap(encoded());
    }

    /** Returns the serialised pair without its value and its lease, as etcd does for {@code keys_only}. */
    byte[] encodedKeyOnly() {
        return Arrays.copyOf(encoded, keyOnlyEnd);
    }

    /** Returns the serialised pair without its value field. */
    ByteString encodedWithoutValue() {
        ByteString all = UnsafeByteOperations.unsafeWrap(encoded);
        return all.substring(0, valueFieldStart).concat(all.substring(valueEnd));
    }

    public KeyValue message() {
        return parse(encodedString());
    }

    /** The key and the value share the given bytes. */
    static KeyValue parse(ByteString encoded) {
        try {
            CodedInputStream in = encoded.newCodedInput();
            in.enableAliasing(true);
            return KeyValue.parseFrom(in);
        } catch (IOException e) {
            throw new UncheckedIOException("a stored key-value pair does not parse", e);
        }
    }
}
