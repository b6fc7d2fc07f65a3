package io.lockstep.node.state.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Stores a version with a large value once, apart from the rows that get rewritten.
 *
 * <p><b>Problem.</b> A version is rewritten by each merge of the current versions, and copied to history when it is
 * replaced. For a large value, that is most of the cost of a put.
 *
 * <p><b>Rule.</b> The whole version goes to {@link ColumnFamily#VALUES}, under an address that rises with the revision.
 * Where the version would be, there is a <i>stub</i>: a zero byte, the version's size, the address, and the version
 * without its value. So a read that needs no value reads only the stub.
 *
 * <p><b>Why it is safe.</b> A stub and its value are written in one batch. One row at a time has the stub: first the
 * key's current one, then that of the change which replaced it. The value is deleted when the stub is. A stub can't be
 * mistaken for a version, because no protobuf message starts with a zero byte.
 */
public final class LargeValues {
    /** A range read needs an extra lookup for each such value. Below this size, that costs more than the puts gain. */
    public static final int MIN_BYTES = 32 << 10;

    private static final int ADDRESS_AT = 1 + Integer.BYTES;

    /** The size of a stub before the version without its value. */
    public static final int HEAD_BYTES = ADDRESS_AT + Long.BYTES + Integer.BYTES;

    private LargeValues() {}

    /** Returns the address for a change: its revision, and its position within that revision. */
    public static byte[] address(long revision, int sub) {
        return ByteBuffer.allocate(HEAD_BYTES - ADDRESS_AT)
                .putLong(revision)
                .putInt(sub)
                .array();
    }

    /**
     * Writes a version, and returns its stub.
     *
     * @param rest the version without its value
     */
    public static byte[] store(ApplyBatch batch, byte[] address, byte[] encoded, byte[] rest) {
        batch.put(ColumnFamily.VALUES, address, encoded);
        return ByteBuffer.allocate(HEAD_BYTES + rest.length)
                .put((byte) 0)
                .putInt(encoded.length)
                .put(address)
                .put(rest)
                .array();
    }

    /** @param row a stored version or a stub; its first {@link #HEAD_BYTES} are enough, as in the next two methods */
    public static boolean isStub(byte[] row) {
        return row.length >= HEAD_BYTES && row[0] == 0;
    }

    /** Like {@link #isStub(byte[])}, for the row that begins at this index. */
    public static boolean isStub(ByteBuffer rows, int index) {
        return rows.get(index) == 0;
    }

    /** Returns the size of the version that a stub stands for. */
    public static int sizeIn(byte[] stub) {
        return ByteBuffer.wrap(stub).getInt(1);
    }

    public static byte[] addressIn(byte[] stub) {
        return Arrays.copyOfRange(stub, ADDRESS_AT, HEAD_BYTES);
    }

    /** Returns the serialised version of a row. The reader must be the one that the row came from. */
    public static byte[] whole(RowReader reader, byte[] row) {
        return isStub(row) ? Objects.requireNonNull(reader.get(ColumnFamily.VALUES, addressIn(row))) : row;
    }

    /**
     * Returns the error for a missing value. Every address comes from a stub, so the database is corrupt, as if a
     * checksum had failed.
     */
    static RocksDBException missing(byte[] address) {
        String what = "a large value of revision " + ByteBuffer.wrap(address).getLong() + " is missing";
        return new RocksDBException(what, new Status(Status.Code.Corruption, Status.SubCode.None, what));
    }
}
