package io.lockstep.node.state.share;

import com.google.common.collect.AbstractIterator;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.log.StoredRow;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The storage format of one shared prefix, in the column family for metadata. All its rows have a common key prefix, so
 * one range deletion removes them. {@code docs/internals/disk-format.md} lists them.
 */
final class ShareRows {
    private static final byte[] RECORDS_FROM = "share/".getBytes(StandardCharsets.UTF_8);
    private static final byte[] RECORDS_TO = "share0".getBytes(StandardCharsets.UTF_8);
    private static final byte[] START = "s/".getBytes(StandardCharsets.UTF_8);
    private static final byte ROWS = 'r';

    /** The indexes. Each is sorted by a number and then, if that is not unique, by the user key. */
    enum Index {
        /** All rows by sequence number. The note is the origin that sent the row as it is, or 0. */
        CHANGES('s', false),
        /** The rows that are deletions, by sequence number. The note is the time from which the retention counts. */
        DELETIONS('d', false),
        /** The conflicts by sequence number. */
        NEW_CONFLICTS('n', false),
        /** The conflicts by key; the number is always 0. */
        CONFLICTS('c', true),
        /** The conflicts by the time since which they are listed. */
        AGING_CONFLICTS('a', true);

        private final byte letter;
        private final boolean byKey;

        Index(char letter, boolean byKey) {
            this.letter = (byte) letter;
            this.byKey = byKey;
        }
    }

    /** An entry of an index. */
    record Entry(long number, ByteString key, long note) {}

    private final RowReader reader;
    private final byte slot;

    ShareRows(RowReader reader, int slot) {
        this.reader = reader;
        this.slot = (byte) slot;
    }

    /** Returns the records of all shared prefixes, sorted by prefix. */
    static List<Share> records(RowReader reader) {
        List<Share> shares = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.META, RECORDS_FROM, RECORDS_TO)) {
            for (; rows.valid(); rows.next()) {
                shares.add(parse(Share.parser(), rows.value()));
            }
        }
        return List.copyOf(shares);
    }

    static byte[] recordKey(Share share) {
        return Bytes.concat(RECORDS_FROM, share.getPrefix().toByteArray());
    }

    byte[] rowKey(ByteString key) {
        return Bytes.concat(start(ROWS), key.toByteArray());
    }

    byte[] entryKey(Index index, long number, ByteString key) {
        return Bytes.concat(
                start(index.letter), Longs.toByteArray(number), (index.byKey ? key : ByteString.EMPTY).toByteArray());
    }

    static byte[] entryValue(Entry entry) {
        return Bytes.concat(Longs.toByteArray(entry.note()), entry.key().toByteArray());
    }

    private byte[] start(int letter) {
        return new byte[] {START[0], START[1], slot, (byte) letter};
    }

    /** Deletes all rows and indexes. The command needs its batch to itself. */
    void clear(ApplyBatch batch) {
        batch.deleteRange(ColumnFamily.META, start(0), start(0xff));
    }

    boolean hasRow(ByteString key) {
        return reader.get(ColumnFamily.META, rowKey(key)) != null;
    }

    SharedKeyRow row(ByteString key) {
        return row(key, value(key));
    }

    /** @param visible the value that the key had when its row was stored, or null if it was absent */
    SharedKeyRow row(ByteString key, @Nullable ByteString visible) {
        byte[] stored = reader.getFrequent(rowKey(key));
        return SharedKeyRow.of(
                key, stored == null ? StoredRow.getDefaultInstance() : parse(StoredRow.parser(), stored), visible);
    }

    /** Returns the value of an ordinary key, or null if it is absent. */
    @Nullable
    ByteString value(ByteString key) {
        byte[] stored = reader.get(ColumnFamily.CURRENT, key.toByteArray());
        return stored == null ? null : valueIn(LargeValues.whole(reader, stored));
    }

    /** @throws KvException.Rejected SHARE_REFUSED if the row fits into no command */
    static Row sendable(Row row, Share share) {
        if (row.getSerializedSize() > ShareLimits.MAX_ROW_BYTES) {
            throw ShareErrorMessages.refused("the key " + ShareErrorMessages.shellWord(row.getKey())
                    + " was written before the prefix was shared, and is too" + " large to share: at site "
                    + share.getSite() + ", delete it or put a smaller value");
        }
        return row;
    }

    static ByteString valueIn(byte[] keyValue) {
        return parse(KeyValue.parser(), keyValue).getValue();
    }

    /** Visits the entries of an index from a number and key on, for as long as the visitor returns true. */
    void scan(Index index, Entry from, Predicate<Entry> visitor) {
        byte[] first = entryKey(index, from.number(), from.key());
        try (Cursor rows = reader.cursor(ColumnFamily.META, first, start(index.letter + 1))) {
            while (rows.valid() && visitor.test(entryAt(rows))) {
                rows.next();
            }
        }
    }

    /** Visits the entries of an index that have a higher number, for as long as the visitor returns true. */
    void scanAfter(Index index, long number, Predicate<Entry> visitor) {
        scan(index, new Entry(number + 1, ByteString.EMPTY, 0), visitor);
    }

    /**
     * Returns the first entries that have a higher number, up to the first one that does not match. Keys may be long, so
     * the entries are read a page at a time. No cursor stays open: the caller may remove the entries that it has seen.
     */
    Iterable<Entry> takeAfter(Index index, long number, int most, Predicate<Entry> matches) {
        return () -> new PagedEntries(index, number, most, matches);
    }

    private final class PagedEntries extends AbstractIterator<Entry> {
        private final Index index;
        private final Predicate<Entry> matches;
        private final Deque<Entry> page = new ArrayDeque<>();
        private int left;

        /** The first entry of the next page; null if there is none. */
        private @Nullable Entry next;

        PagedEntries(Index index, long after, int most, Predicate<Entry> matches) {
            this.index = index;
            this.matches = matches;
            this.left = most;
            this.next = new Entry(after + 1, ByteString.EMPTY, 0);
        }

        @Override
        protected @Nullable Entry computeNext() {
            Entry from = next;
            if (page.isEmpty() && from != null) {
                next = null;
                PageBudget budget = new PageBudget(ShareLimits.PAGE_ROWS);
                scan(index, from, entry -> matches.test(entry) && add(entry, budget));
            }
            return page.isEmpty() ? endOfData() : page.remove();
        }

        private boolean add(Entry entry, PageBudget budget) {
            if (!budget.take(entry.key().size())) {
                next = entry;
                return false;
            }
            page.add(entry);
            return --left > 0;
        }
    }

    private static Entry entryAt(Cursor rows) {
        byte[] value = rows.value();
        return new Entry(
                ByteBuffer.wrap(rows.key()).getLong(START.length + 2),
                ByteString.copyFrom(value, Long.BYTES, value.length - Long.BYTES),
                Longs.fromByteArray(value));
    }

    private static <M> M parse(Parser<M> parser, byte[] value) {
        try {
            return parser.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException("a stored row of a shared prefix does not parse", e);
        }
    }
}
