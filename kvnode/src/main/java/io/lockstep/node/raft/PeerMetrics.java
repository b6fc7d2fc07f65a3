package io.lockstep.node.raft;

/**
 * Receives the transport's measurements of the traffic with one peer. The methods may be called on any thread, and must
 * not block.
 */
public interface PeerMetrics {
    PeerMetrics NONE = new PeerMetrics() {};

    default void sent(int bytes) {}

    default void received(int bytes) {}

    /** Counts requests that timed out, or connection attempts that failed. */
    default void failed(int count) {}

    /** Records the round-trip time of a heartbeat. */
    default void roundTrip(long nanos) {}

    /** Reports regularly whether Raft can send to the peer. */
    default void connected(boolean isConnected) {}

    /** The peer has left the member list. */
    default void removed() {}
}
