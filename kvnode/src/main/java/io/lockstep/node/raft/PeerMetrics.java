package io.lockstep.node.raft;

/** Receives what the transport measures about one peer, on any thread. Must not block. */
public interface PeerMetrics {
    PeerMetrics NONE = new PeerMetrics() {};

    default void sent(int bytes) {}

    default void received(int bytes) {}

    /** Requests got no answer in time, or attempts to connect have failed. */
    default void failed(int count) {}

    /** The peer has answered a heartbeat after this time. */
    default void roundTrip(long nanos) {}

    /** The peer has left the member list. */
    default void removed() {}
}
