package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.concurrent.TimeUnit;

/**
 * JRaft's node options plus the transport, because JRaft's global RPC client factory is given only the options.
 *
 * <p>JRaft reads two timeouts from here whenever it judges a silence, and gets those of {@code Timeouts}.
 */
public final class RaftNodeOptions extends NodeOptions {
    private final PeerTransport transport;

    public RaftNodeOptions(PeerTransport transport) {
        this.transport = transport;
    }

    PeerTransport transport() {
        return transport;
    }

    /** A starting node derives the intervals of its timers from this, and a leader the limit of a transfer. Neither follows anybody. */
    @Override
    public int getElectionTimeoutMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(transport.timeouts().leaderSilenceNanos(transport.followedId()));
    }

    @Override
    public int getLeaderLeaseTimeoutMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(transport.timeouts().majoritySilenceNanos());
    }
}
