package io.lockstep.node.state.lease;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.log.LeaseRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the lease table of a view, or as the current command sees it. */
public final class LeaseReader {
    private static final byte[] FIRST = new byte[0];

    /** The most memory for the list of a lease's keys. Only a lease beyond the {@link LeaseLimits} can need more. */
    private static final long MAX_LIST_BYTES = 64 << 20;

    private static final int KEY_OVERHEAD_BYTES = 48;

    private final RowReader reader;

    public LeaseReader(RowReader reader) {
        this.reader = reader;
    }

    /** Returns the lease with this id, if it exists. */
    public Optional<Lease> find(long id) {
        LeaseRecord record = LeaseRows.record(reader, id);
        return record == null ? Optional.empty() : Optional.of(LeaseRows.lease(id, record));
    }

    /** Returns all leases, sorted by unsigned id. */
    public List<Lease> all() {
        List<Lease> found = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.LEASE, FIRST, null)) {
            for (; rows.valid(); rows.next()) {
                found.add(LeaseRows.lease(LeaseRows.idOf(rows.key()), LeaseRows.parse(rows.value())));
            }
        }
        return found;
    }

    /** Returns the leases that have no keys attached, sorted by unsigned id. */
    public List<Lease> withoutKeys() {
        List<Lease> found = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.LEASE, FIRST, null)) {
            for (; rows.valid(); rows.next()) {
                LeaseRecord record = LeaseRows.parse(rows.value());
                if (record.getKeys() == 0) {
                    found.add(LeaseRows.lease(LeaseRows.idOf(rows.key()), record));
                }
            }
        }
        return found;
    }

    /** Returns the lease's first key at or after {@code from}, or null if there is none. */
    public @Nullable ByteString nextKey(long id, ByteString from) {
        byte[] first = LeaseRows.key(id, from.toByteArray());
        try (Cursor rows = reader.cursor(ColumnFamily.LEASE_KEY, first, LeaseRows.afterKeysOf(id))) {
            return rows.valid() ? ByteString.copyFrom(LeaseRows.userKeyOf(rows.key())) : null;
        }
    }

    /**
     * Returns the keys that are attached to a lease, in key order.
     *
     * @throws KvException.Rejected LEASE_LIST_TOO_LONG
     */
    public List<ByteString> keys(long id) {
        long bytes = 0;
        List<ByteString> found = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.LEASE_KEY, LeaseRows.lease(id), LeaseRows.afterKeysOf(id))) {
            for (; rows.valid(); rows.next()) {
                byte[] key = LeaseRows.userKeyOf(rows.key());
                bytes += key.length + KEY_OVERHEAD_BYTES;
                if (bytes > MAX_LIST_BYTES) {
                    throw new KvException.Rejected(KvError.LEASE_LIST_TOO_LONG);
                }
                found.add(ByteString.copyFrom(key));
            }
        }
        return found;
    }
}
