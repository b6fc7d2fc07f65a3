package io.lockstep.proto.range;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;

/**
 * Divides all keys of an etcd into ranges of about one page.
 *
 * <p><b>Problem.</b> For a range with a limit, etcd still counts all keys up to the range's end, and applies no write meanwhile. With a
 * million keys, writers notice each page.
 *
 * <p><b>Rule.</b> A range ends where the first bytes of its keys change: {@code /a/18} follows {@code /a/17}. If a range has too many keys,
 * the next one is told apart by one byte more than its page's keys share; if it has few, by one byte less.
 *
 * <p>Pure: makes no calls. One thread.
 */
public final class RangeEnds {
    /** The smallest key. As the end of a range it means that there is none. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** Of a range. */
    private static final long MAX_PAGES = 3;
    /** A range should fill a page to this part. */
    private static final long FEW = 4;

    private static final int MAX_BYTE = 0xff;

    private ByteString from;
    private ByteString end = ZERO;

    /** How many bytes tell the keys of a range from those of the next one. */
    private int prefix;

    /** Whether the range continues one whose first page was full. */
    private boolean continued;

    /** Whether the range before it was empty, and this one begins with the neighbours of what the two have in common. */
    private boolean ascended;

    private boolean complete;

    public RangeEnds() {
        this(ZERO);
    }

    /** Divides only the keys from this one on. */
    public RangeEnds(ByteString first) {
        this.from = first;
    }

    /** Where the next range begins. */
    public ByteString from() {
        return from;
    }

    /** Where it ends, as etcd's API has it. */
    public ByteString end() {
        return end;
    }

    /** Whether all keys were seen; until then the next range is to be read. The first one has all keys. */
    public boolean isComplete() {
        return complete;
    }

    /**
     * The answer for the range has come.
     *
     * @param limit that was asked for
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

    /** Makes the next ranges larger after one that held little. */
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

    /** Behind all keys that begin as this one does. */
    private ByteString endOf(ByteString key) {
        int last = Math.min(prefix, key.size()) - 1;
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
