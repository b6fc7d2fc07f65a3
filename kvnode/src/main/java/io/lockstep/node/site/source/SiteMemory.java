package io.lockstep.node.site.source;

import io.lockstep.api.mvcc.Event;
import io.lockstep.node.base.admission.MemoryPlan;

/**
 * How much memory the data of other sites may take at this member. No outcome of a command depends on it: a member with
 * less memory asks for smaller pages, and copies a revision that a larger member would follow.
 */
public record SiteMemory(long heapBytes) {
    public static final SiteMemory OF_PROCESS =
            new SiteMemory(MemoryPlan.ofThisProcess().heapBytes());

    private static final long MIB = 1 << 20;

    /** What the smallest member needs for everything else. */
    private static final long RESERVED_BYTES = 160 * MIB;

    /** The objects of a parsed event, without its key and value. */
    private static final int EVENT_BYTES = 176;

    /** Returns the heap that a parsed event takes. */
    public static long sizeOf(Event event) {
        return (long) EVENT_BYTES + event.getSerializedSize();
    }

    /** The heap for changes or pages that wait to be proposed. */
    public long bufferBytes() {
        return share(4, 12 * MIB, 64 * MIB);
    }

    /** The heap for the events of one revision. The default heap holds every revision that fits into a command. */
    public long revisionBytes() {
        return share(2, 12 * MIB, 256 * MIB);
    }

    /** The largest response. Every heap allows the largest shared row, and the default heap the largest value. */
    public int responseBytes() {
        return (int) share(4, 16 * MIB, 256 * MIB);
    }

    /** The largest response of a watch, whose events may take eight times as much when they are parsed. */
    int watchResponseBytes() {
        return (int) share(8, 4 * MIB, 256 * MIB);
    }

    private long share(int parts, long minBytes, long maxBytes) {
        return Math.max(minBytes, Math.min(maxBytes, (heapBytes - RESERVED_BYTES) / parts));
    }
}
