package io.lockstep.node.state.lease;

import com.google.common.collect.FluentIterable;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the lease table of a view, or as the current command sees it. */
public final class LeaseReader {
    private static final byte[] FIRST = new byte[0];

    /** The most memory for the list of a lease's keys. Only a lease beyond the {@link LeaseLimits} can need more. */
    private static final long MAX_LIST_BYTES = 64 << 20;

    private static final int KEY_OVERHEAD_BYTES = 48;
    private static final int PAGE_LEASES = 1_000;

    private final RowReader reader;

    public LeaseReader(RowReader reader) {
        this.reader = reader;
    }

    /** Returns the lease with this id, if it exists. */
    public Optional<Lease> find(long id) {
        LeaseRecord record = LeaseRows.record(reader, id);
        return record == null ? Optional.empty() : Optional.of(LeaseRows.lease(id, record));
    }

    /**
     * Returns all leases, sorted by unsigned id. They are read a page at a time while the caller iterates, so the result
     * is valid only as long as this reader. The caller may change leases that it has seen.
     */
    public FluentIterable<Lease> all() {
        return matching(record -> true);
    }

    /** Like {@link #all}, but returns only the leases that have no keys attached. */
    public FluentIterable<Lease> withoutKeys() {
        return matching(record -> record.getKeys() == 0);
    }

    private FluentIterable<Lease> matching(Predicate<LeaseRecord> wanted) {
        Iterable<List<Lease>> pages =
                () -> Stream.iterate(page(FIRST, wanted), page -> !page.isEmpty(), page -> pageAfter(page, wanted))
                        .iterator();
        return FluentIterable.concat(pages);
    }

    private List<Lease> pageAfter(List<Lease> page, Predicate<LeaseRecord> wanted) {
        byte[] last = LeaseRows.lease(page.get(page.size() - 1).id());
        return page.size() < PAGE_LEASES ? List.of() : page(RowReader.successor(last), wanted);
    }

    private List<Lease> page(byte[] from, Predicate<LeaseRecord> wanted) {
        List<Lease> found = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.LEASE, from, null)) {
            for (; rows.valid() && found.size() < PAGE_LEASES; rows.next()) {
                LeaseRecord record = LeaseRows.parse(rows.value());
                if (wanted.test(record)) {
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
        List<ByteString> found = new ArrayList<>();
        forEachKey(id, Long.MAX_VALUE, found::add);
        return found;
    }

    /**
     * Visits the keys that {@link #keys} returns, and fails like it.
     *
     * @return false if it has stopped, because a list of them would take more than {@code maxBytes} of memory
     */
    public boolean forEachKey(long id, long maxBytes, Consumer<ByteString> visitor) {
        long bytes = 0;
        try (Cursor rows = reader.cursor(ColumnFamily.LEASE_KEY, LeaseRows.lease(id), LeaseRows.afterKeysOf(id))) {
            for (; rows.valid(); rows.next()) {
                byte[] key = LeaseRows.userKeyOf(rows.key());
                bytes += key.length + KEY_OVERHEAD_BYTES;
                if (bytes > MAX_LIST_BYTES) {
                    throw new KvException.Rejected(KvError.LEASE_LIST_TOO_LONG);
                }
                if (bytes > maxBytes) {
                    return false;
                }
                visitor.accept(ByteString.copyFrom(key));
            }
        }
        return true;
    }
}
