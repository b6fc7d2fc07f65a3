package io.lockstep.node.state.lease;

import com.google.common.primitives.Longs;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.log.LeaseRecord;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The storage format of leases. The family {@code lease} maps an id to its record, and {@code lease_key} has an empty
 * row for each pair of id and attached key.
 */
final class LeaseRows {
    static final byte[] NOTHING = new byte[0];

    /** The key of the grant counter in the metadata column family. */
    static final byte[] GRANTS_ROW = "lease_grants".getBytes(StandardCharsets.UTF_8);

    private LeaseRows() {}

    static byte[] lease(long id) {
        return Longs.toByteArray(id);
    }

    static long idOf(byte[] leaseRow) {
        return ByteBuffer.wrap(leaseRow).getLong();
    }

    static byte[] key(long id, byte[] userKey) {
        return ByteBuffer.allocate(Long.BYTES + userKey.length)
                .putLong(id)
                .put(userKey)
                .array();
    }

    static byte[] userKeyOf(byte[] keyRow) {
        return Arrays.copyOfRange(keyRow, Long.BYTES, keyRow.length);
    }

    /** Returns the exclusive upper bound of a lease's key rows, or null for the largest unsigned id. */
    static byte @Nullable [] afterKeysOf(long id) {
        return id == -1 ? null : lease(id + 1);
    }

    static @Nullable LeaseRecord record(RowReader reader, long id) {
        byte[] value = reader.get(ColumnFamily.LEASE, lease(id));
        return value == null ? null : parse(value);
    }

    static Lease lease(long id, LeaseRecord record) {
        return new Lease(id, record.getTtl(), record.getGrant(), record.getRenewals());
    }

    /** Returns how many leases were ever granted. */
    static long grants(RowReader reader) {
        byte[] value = reader.get(ColumnFamily.META, GRANTS_ROW);
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    static LeaseRecord parse(byte[] value) {
        try {
            return LeaseRecord.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException("a stored lease does not parse", e);
        }
    }
}
