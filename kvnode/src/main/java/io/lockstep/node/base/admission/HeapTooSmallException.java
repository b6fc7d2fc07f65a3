package io.lockstep.node.base.admission;

/** This member must stop, because it can't hold its cluster's leases. The message is one line for the operator. */
public final class HeapTooSmallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public HeapTooSmallException(long leases, long heapBytes) {
        super(describe(leases, heapBytes));
    }

    private static String describe(long leases, long heapBytes) {
        long neededMib = ((leases * ResidentTable.HEAP_BYTES_PER_LEASE) >> 20) + 1;
        long otherMib = (MemoryPlan.FULL.limitBytes() - MemoryPlan.FULL.heapBytes()) >> 20;
        return "the cluster has " + leases + " leases, which don't fit into this member's heap of " + (heapBytes >> 20)
                + " MiB: give it " + (neededMib + otherMib) + " MiB of memory, and restart it with -Xmx" + neededMib
                + "m in LOCKSTEP_JVM_OPTIONS";
    }
}
