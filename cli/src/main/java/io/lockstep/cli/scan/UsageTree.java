package io.lockstep.cli.scan;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.output.PrefixUsage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Sums up keys by their prefixes. The keys must come in their order, so a prefix is complete when the next one begins,
 * and is dropped unless it is among the largest. The memory therefore depends on the shape, not on the number of keys.
 */
public final class UsageTree {
    private static final Comparator<PrefixUsage> LARGEST_FIRST = Comparator.comparingLong(PrefixUsage::bytes)
            .reversed()
            .thenComparing(PrefixUsage::name, ByteString.unsignedLexicographicalComparator());

    private final Shape shape;

    /** The prefixes of the last key, from the root down. */
    private final List<Sum> open = new ArrayList<>();

    /**
     * @param separator one char per byte; not empty
     * @param depth the levels below the root
     * @param width the children that each prefix keeps
     */
    public record Shape(String separator, int depth, int width) {}

    public UsageTree(ByteString prefix, Shape shape) {
        this.shape = shape;
        open.add(new Sum(prefix));
    }

    private final class Sum {
        private final ByteString prefix;
        private final PriorityQueue<PrefixUsage> largest = new PriorityQueue<>(LARGEST_FIRST.reversed());
        private long keys;
        private long bytes;
        private long writes;
        private long others;

        Sum(ByteString prefix) {
            this.prefix = prefix;
        }

        void count(PrefixUsage part) {
            keys += part.keys();
            bytes += part.bytes();
            writes += part.writes();
        }

        void adopt(PrefixUsage child) {
            count(child);
            largest.add(child);
            if (largest.size() > shape.width()) {
                largest.remove();
                others++;
            }
        }

        PrefixUsage result() {
            return new PrefixUsage(
                    prefix,
                    true,
                    keys,
                    bytes,
                    writes,
                    largest.stream().sorted(LARGEST_FIRST).toList(),
                    others);
        }
    }

    public void add(KeyValue pair) {
        ByteString key = pair.getKey();
        while (!key.startsWith(last().prefix)) {
            closeLast();
        }
        String text = key.toString(StandardCharsets.ISO_8859_1);
        for (int end = nextEnd(text); end > 0 && open.size() <= shape.depth(); end = nextEnd(text)) {
            open.add(new Sum(key.substring(0, end)));
        }
        PrefixUsage own =
                new PrefixUsage(key, false, 1, key.size() + pair.getValue().size(), pair.getVersion(), List.of(), 0);
        if (open.size() <= shape.depth()) {
            last().adopt(own);
        } else {
            last().count(own);
        }
    }

    /** Returns where the key's next prefix ends, or 0. A leading separator, as in /registry/, does not end a prefix. */
    private int nextEnd(String key) {
        int at = key.indexOf(shape.separator(), Math.max(1, last().prefix.size()));
        return at < 0 ? 0 : at + shape.separator().length();
    }

    private Sum last() {
        return open.get(open.size() - 1);
    }

    private void closeLast() {
        PrefixUsage complete = open.remove(open.size() - 1).result();
        last().adopt(complete);
    }

    /** Call it after the last key. */
    public PrefixUsage result() {
        while (open.size() > 1) {
            closeLast();
        }
        return last().result();
    }
}
