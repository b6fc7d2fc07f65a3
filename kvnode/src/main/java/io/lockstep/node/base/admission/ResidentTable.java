package io.lockstep.node.base.admission;

/** The replicated tables that every member keeps on its heap, and that clients could grow without end. */
public enum ResidentTable {
    /** Counted in leases. Each takes about 64 bytes, and 16 more while they are listed. */
    LEASES,
    /** Users, roles and permissions, counted in the bytes that they take on the heap. */
    USERS;

    static final long HEAP_BYTES_PER_LEASE = 512;
    /** The part of any heap that users get no share of, unless the heap is below the supported size. */
    private static final long RESERVED_BYTES = 128 << 20;

    /** Returns how large the table may grow on a member with this heap. */
    public long capacity(long heapBytes) {
        return switch (this) {
            case LEASES -> heapBytes / HEAP_BYTES_PER_LEASE;
            case USERS -> Math.max(heapBytes / 16, (heapBytes - RESERVED_BYTES) / 5);
        };
    }

    /** Whether the table is further beyond the capacity than concurrent calls through several members explain. */
    public boolean hasOutgrown(long heapBytes, long size) {
        return size > capacity(heapBytes) * 9 / 8;
    }
}
