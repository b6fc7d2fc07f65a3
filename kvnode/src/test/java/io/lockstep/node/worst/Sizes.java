package io.lockstep.node.worst;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.admission.ResidentTable;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.state.apply.StateLimits;

/** The sizes of the inputs in the child JVM: the real limits, or a sixteenth of them. */
final class Sizes {
    static final String FULL_PROPERTY = "worst.full";
    static final boolean FULL = Boolean.getBoolean(FULL_PROPERTY);

    /** The most that one command may change. */
    static final int BOUND_BYTES = scaled(StateLimits.defaults().batch().commandChangeBytes());

    /** The payload of the largest request. */
    static final int REQUEST_BYTES = scaled(NodeLimits.DEFAULT.maxRequestBytes() - 1_024);

    /** The most leases that the member grants. */
    static final int LEASES = scaled(ResidentTable.LEASES.capacity(MemoryPlan.SMALLEST.heapBytes()));

    private Sizes() {}

    static int scaled(long full) {
        return Math.toIntExact(FULL ? full : full / 16);
    }
}
