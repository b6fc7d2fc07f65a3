package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.concurrent.TimeUnit;

/**
 * JRaft's node options, extended with a reference to the transport. JRaft passes only these options to its global
 * factory for RPC clients, so the factory has no other way to find the node's transport.
 *
 * <p>Whenever JRaft decides whether a peer has been silent for too long, it reads the election timeout or the leader
 * lease timeout from these options. This class overrides both getters, so that JRaft gets the current values from
 * {@code Timeouts}.
 */
public final class RaftNodeOptions extends NodeOptions {
    private final PeerTransport transport;

    public RaftNodeOptions(PeerTransport transport) {
        this.transport = transport;
    }

    PeerTransport transport() {
        return transport;
    }

    /**
     * Returns the election timeout, extended for the leader that this member follows. JRaft also uses this value for
     * the timer intervals of a starting node, and for the time limit of a leadership transfer. In both cases the member
     * follows nobody, so JRaft gets the unextended timeout.
     */
    @Override
    public int getElectionTimeoutMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(transport.timeouts().leaderSilenceNanos(transport.followedId()));
    }

    @Override
    public int getLeaderLeaseTimeoutMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(transport.timeouts().majoritySilenceNanos());
    }
}
