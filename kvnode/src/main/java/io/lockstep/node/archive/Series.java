package io.lockstep.node.archive;

import com.google.common.primitives.Longs;

/**
 * Consecutive segments of one run. It stores only three numbers for each, because a year has three million segments.
 */
final class Series {
    private static final int FIELDS = 3;

    final Name first;
    private long[] fields = new long[FIELDS];
    private int size;

    Series(Name first) {
        this.first = first;
    }

    void add(Name segment, long bytes) {
        fields = Longs.ensureCapacity(fields, size + FIELDS, size / 4);
        fields[size++] = segment.millis();
        fields[size++] = segment.revision();
        fields[size++] = bytes;
    }

    Name last() {
        return get(first.number() + size / FIELDS - 1);
    }

    boolean has(long number) {
        return number >= first.number() && number - first.number() < size / FIELDS;
    }

    Name get(long number) {
        int at = offset(number);
        return at == 0
                ? first
                : new Name(
                        first.run(),
                        number,
                        fields[at],
                        fields[at + 1],
                        first.run().id(),
                        Name.Kind.SEGMENT);
    }

    long bytes(long number) {
        return fields[offset(number) + 2];
    }

    private int offset(long number) {
        return (int) (number - first.number()) * FIELDS;
    }
}
