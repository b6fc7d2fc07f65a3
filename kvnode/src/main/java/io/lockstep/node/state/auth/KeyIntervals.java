package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable union of granted key ranges, so two adjacent grants also cover a range that spans both. Ranges are given
 * as in requests: an empty end means a single key, and an end of one zero byte means all keys from the key on. Bytes
 * compare as unsigned.
 */
final class KeyIntervals {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /**
     * @param end the exclusive end, or null if the interval is unbounded
     */
    private record Interval(ByteString start, @Nullable ByteString end) {
        static Interval of(ByteString key, ByteString rangeEnd) {
            if (rangeEnd.isEmpty()) {
                return new Interval(key, key.concat(ZERO));
            }
            return new Interval(key, rangeEnd.equals(ZERO) ? null : rangeEnd);
        }

        boolean holdsNothing() {
            return end != null && BYTES.compare(end, start) <= 0;
        }
    }

    /**
     * The ranges of one role.
     *
     * @param merged the merged intervals by their start. No two of them overlap or touch
     */
    private record Part(List<Interval> granted, NavigableMap<ByteString, Interval> merged) {}

    private final List<Part> parts;

    private KeyIntervals(List<Part> parts) {
        this.parts = parts;
    }

    /** Shares the intervals instead of copying them, since a role may have many users and many permissions. */
    static KeyIntervals union(Stream<KeyIntervals> all) {
        return new KeyIntervals(all.flatMap(each -> each.parts.stream()).toList());
    }

    static final class Builder {
        private final List<Interval> granted = new ArrayList<>();

        void add(ByteString key, ByteString rangeEnd) {
            granted.add(Interval.of(key, rangeEnd));
        }

        KeyIntervals build() {
            granted.sort((a, b) -> BYTES.compare(a.start(), b.start()));
            NavigableMap<ByteString, Interval> merged = new TreeMap<>(BYTES);
            granted.forEach(next -> merge(merged, next));
            return new KeyIntervals(granted.isEmpty() ? List.of() : List.of(new Part(List.copyOf(granted), merged)));
        }
    }

    /** Adds an interval. Intervals must be added in the order of their starts. */
    private static void merge(NavigableMap<ByteString, Interval> merged, Interval next) {
        Map.@Nullable Entry<ByteString, Interval> last = merged.lastEntry();
        if (last == null || !reaches(last.getValue().end(), next.start())) {
            merged.put(next.start(), next);
        } else if (compareEnds(last.getValue().end(), next.end()) < 0) {
            merged.put(last.getKey(), new Interval(last.getKey(), next.end()));
        }
    }

    boolean cover(ByteString key, ByteString rangeEnd) {
        Interval asked = Interval.of(key, rangeEnd);
        if (asked.holdsNothing()) {
            return holdBothEnds(asked);
        }
        ByteString reached = asked.start();
        while (reached != null && compareEnds(reached, asked.end()) < 0) {
            Interval around = around(reached);
            if (around == null) {
                return false;
            }
            reached = around.end();
        }
        return true;
    }

    /** Returns the interval that reaches furthest among those that contain the key, or null. */
    private @Nullable Interval around(ByteString key) {
        Interval furthest = null;
        for (Part part : parts) {
            Map.@Nullable Entry<ByteString, Interval> floor = part.merged().floorEntry(key);
            if (floor != null && compareEnds(floor.getValue().end(), furthest == null ? key : furthest.end()) > 0) {
                furthest = floor.getValue();
            }
        }
        return furthest;
    }

    /** Returns whether all keys of a lease are covered, with one lookup for each interval instead of each key. */
    boolean coverAll(long lease, LeaseKeyLookup keys) {
        ByteString key = keys.next(lease, ByteString.EMPTY);
        while (key != null) {
            Interval around = around(key);
            if (around == null) {
                return false;
            }
            ByteString end = around.end();
            key = end == null ? null : keys.next(lease, end);
        }
        return true;
    }

    /**
     * Checks a range whose end sorts before its start. Such a range selects no key, and etcd allows it if one grant
     * contains both ends.
     */
    private boolean holdBothEnds(Interval asked) {
        return parts.stream()
                .flatMap(part -> part.granted().stream())
                .anyMatch(grant -> asked.end() != null
                        && BYTES.compare(grant.start(), asked.end()) < 0
                        && (grant.end() == null || BYTES.compare(grant.end(), asked.start()) > 0));
    }

    private static boolean reaches(@Nullable ByteString end, ByteString start) {
        return end == null || BYTES.compare(end, start) >= 0;
    }

    private static int compareEnds(@Nullable ByteString a, @Nullable ByteString b) {
        if (a == null || b == null) {
            return Boolean.compare(a == null, b == null);
        }
        return BYTES.compare(a, b);
    }
}
