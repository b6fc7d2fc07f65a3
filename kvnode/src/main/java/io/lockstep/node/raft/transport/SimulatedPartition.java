package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.LinkFaultInjector;

/** Follows whether a test has partitioned this member from one peer. Only the transport's timer thread uses it. */
final class SimulatedPartition {
    private final LinkFaultInjector linkFaults;
    private final long peerId;
    private boolean isActive;

    SimulatedPartition(LinkFaultInjector linkFaults, long peerId) {
        this.linkFaults = linkFaults;
        this.peerId = peerId;
    }

    /**
     * Returns whether a partition has ended since the last call. The caller then drops the connections, because a real
     * TCP stream never continues after a gap.
     */
    boolean pollHealed() {
        boolean wasActive = isActive;
        isActive = !linkFaults.isOpen(peerId);
        return wasActive && !isActive;
    }

    /** Whether the peer was partitioned at the last poll. */
    boolean isActive() {
        return isActive;
    }
}
