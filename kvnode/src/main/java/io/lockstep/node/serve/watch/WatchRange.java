package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a watcher watches.
 *
 * @param end the exclusive end; null for an unbounded range or a single key
 */
record WatchRange(ByteString key, @Nullable ByteString end, boolean single) {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    /** Applies etcd's rules for watches. Unlike in a read, an empty key means the smallest possible key. */
    static WatchRange of(ByteString key, ByteString rangeEnd) {
        ByteString start = key.isEmpty() ? ZERO : key;
        if (rangeEnd.isEmpty()) {
            return new WatchRange(start, null, true);
        }
        return new WatchRange(start, rangeEnd.equals(ZERO) ? null : rangeEnd, false);
    }

    /** Returns the end as a request gives it. */
    ByteString rangeEnd() {
        if (single) {
            return ByteString.EMPTY;
        }
        return end == null ? ZERO : end;
    }

    boolean isEmpty() {
        return !single && end != null && ORDER.compare(key, end) >= 0;
    }

    boolean contains(ByteString asked) {
        if (single) {
            return key.equals(asked);
        }
        return ORDER.compare(key, asked) <= 0 && (end == null || ORDER.compare(asked, end) < 0);
    }
}
