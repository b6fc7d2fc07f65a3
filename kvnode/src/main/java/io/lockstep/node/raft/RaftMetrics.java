package io.lockstep.node.raft;

/** Receives the Raft group's measurements. The methods are called on the group's threads, and must not block. */
public interface RaftMetrics {
    RaftMetrics NONE = new RaftMetrics() {};

    /** Records one write to the log. The time includes the fsync. */
    default void logWrite(long nanos, int entries) {}

    /** A snapshot of this member was saved. */
    default void snapshotSaved(long nanos, long bytes) {}

    /** A snapshot of another member replaced the state. */
    default void snapshotInstalled(long nanos, long bytes) {}

    /** Returns the metrics of the traffic with another member. */
    default PeerMetrics of(PeerMember peer) {
        return PeerMetrics.NONE;
    }
}
