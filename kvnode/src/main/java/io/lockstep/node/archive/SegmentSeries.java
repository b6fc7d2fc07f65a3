package io.lockstep.node.archive;

import com.google.common.primitives.Longs;

/**
 * Consecutive segments of one run. It stores only three numbers for each, because a year has three million segments.
 */
final class SegmentSeries {
    private static final int FIELDS = 3;

    final ObjectName first;
    private long[] fields = new long[FIELDS];
    private int size;

    SegmentSeries(ObjectName first) {
        this.first = first;
    }

    void add(ObjectName segment, long bytes) {
        fields = Longs.ensureCapacity(fields, size + FIELDS, size / 4);
        fields[size++] = segment.millis();
        fields[size++] = segment.revision();
        fields[size++] = bytes;
    }

    ObjectName last() {
        return get(first.number() + size / FIELDS - 1);
    }

    boolean has(long number) {
        return number >= first.number() && number - first.number() < size / FIELDS;
    }

    ObjectName get(long number) {
        int at = offset(number);
        return at == 0
                ? first
                : new ObjectName(
                        first.run(),
                        number,
                        fields[at],
                        fields[at + 1],
                        first.run().id(),
                        ObjectName.Kind.SEGMENT);
    }

    long bytes(long number) {
        return fields[offset(number) + 2];
    }

    private int offset(long number) {
        return (int) (number - first.number()) * FIELDS;
    }
}
