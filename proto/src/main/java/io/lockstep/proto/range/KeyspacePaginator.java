package io.lockstep.proto.range;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;

/**
 * Divides all keys of an etcd into ranges of about one page.
 *
 * <p><b>Problem.</b> For a range with a limit, etcd still counts all keys up to the range's end, and applies no write
 * meanwhile. With a million keys, each page causes a noticeable pause for writers.
 *
 * <p><b>Rule.</b> Each range covers one key prefix, so {@code /a/18} follows {@code /a/17}. After a range with too many
 * keys, the prefix becomes one byte longer than the common prefix of the keys just read. After a range with few keys,
 * the prefix becomes one byte shorter.
 *
 * <p>The class makes no calls itself. One thread uses an instance.
 */
public final class KeyspacePaginator {
    /** The smallest key. As a range end it means that the range is unbounded. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** A range with more pages than this is narrowed. */
    private static final long MAX_PAGES = 3;
    /** A range that fills less than 1/FEW of a page makes the next ranges wider. */
    private static final long FEW = 4;

    /** A request must hold the end of its range next to the longest key. */
    private static final int MAX_PREFIX_BYTES = 4 << 10;

    private static final int MAX_BYTE = 0xff;

    private ByteString from;
    private ByteString end = ZERO;

    /** The length of the key prefix that defines a range. */
    private int prefix;

    /** Whether the current range is the rest of a range whose first page was full. */
    private boolean continued;

    /** Whether the previous range was empty, so that the current one has moved up to a shorter prefix. */
    private boolean ascended;

    private boolean complete;

    public KeyspacePaginator() {
        this(ZERO);
    }

    /** Divides only the keys from {@code first} on. */
    public KeyspacePaginator(ByteString first) {
        this.from = first;
    }

    /** Returns the start of the next range. */
    public ByteString from() {
        return from;
    }

    /** Returns the end of the next range, as a range_end of etcd's API. */
    public ByteString end() {
        return end;
    }

    /**
     * Returns whether all keys have been read. Until then the caller reads the next range; the first one is unbounded.
     */
    public boolean isComplete() {
        return complete;
    }

    /**
     * Chooses the next range from the response for the current one.
     *
     * @param limit the limit of the request
     */
    public void onPage(RangeResponse page, long limit) {
        if (page.getMore()) {
            continueAfter(page, limit);
        } else if (end.equals(ZERO)) {
            complete = true;
        } else {
            from = end;
            judge(page.getCount(), limit);
            continued = false;
            end = endOf(from);
        }
    }

    private void continueAfter(RangeResponse page, long limit) {
        ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
        from = last.concat(ZERO);
        ascended = false;
        continued = page.getCount() <= MAX_PAGES * limit;
        if (!continued) {
            prefix = shared(page.getKvs(0).getKey(), last) + 1;
            end = endOf(last);
        }
    }

    /** Widens the next ranges after a range with few keys. */
    private void judge(long keys, long limit) {
        boolean empty = keys == 0;
        if (empty && ascended) {
            prefix = from.size();
        } else if (empty) {
            prefix = from.size() - 1;
        } else if (!continued && keys < limit / FEW) {
            prefix = Math.max(1, Math.min(prefix, from.size()) - 1);
        }
        ascended = empty && !ascended;
    }

    /** Returns the end of the range of all keys that share this key's prefix. */
    private ByteString endOf(ByteString key) {
        int last = Math.min(Math.min(prefix, MAX_PREFIX_BYTES), key.size()) - 1;
        while (last >= 0 && (key.byteAt(last) & MAX_BYTE) == MAX_BYTE) {
            last--;
        }
        return last < 0
                ? ZERO
                : key.substring(0, last).concat(ByteString.copyFrom(new byte[] {(byte) (key.byteAt(last) + 1)}));
    }

    private static int shared(ByteString one, ByteString other) {
        int same = 0;
        while (same < Math.min(one.size(), other.size()) && one.byteAt(same) == other.byteAt(same)) {
            same++;
        }
        return same;
    }
}
