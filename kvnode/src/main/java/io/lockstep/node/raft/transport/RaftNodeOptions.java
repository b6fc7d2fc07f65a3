package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.concurrent.TimeUnit;

/**
 * JRaft's node options plus the transport, because JRaft's global RPC client factory is given only the options.
 *
 * <p>JRaft reads two timeouts from here whenever it judges a silence, and they grow while CPU time is short or a link is {@link
 * CongestionRule congested}. That only delays elections. No read relies on them.
 */
public final class RaftNodeOptions extends NodeOptions {
    private final PeerTransport transport;

    public RaftNodeOptions(PeerTransport transport) {
        this.transport = transport;
    }

    PeerTransport transport() {
        return transport;
    }

    /** A starting node derives the intervals of its timers from this, so it gets the plain value. */
    @Override
    public int getElectionTimeoutMs() {
        if (!transport.isServing()) {
            return super.getElectionTimeoutMs();
        }
        return super.getElectionTimeoutMs()
                + extensionMillis(
                        transport.followerExtensionNanos(), transport.cpu().extensionNanos());
    }

    /** How long a leader stays without the responses of a majority. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return super.getLeaderLeaseTimeoutMs()
                + extensionMillis(
                        transport.leaderExtensionNanos(), transport.cpu().longestExtensionNanos());
    }

    private static int extensionMillis(long forCongestionNanos, long forCpuNanos) {
        return (int) TimeUnit.NANOSECONDS.toMillis(Math.max(forCongestionNanos, forCpuNanos));
    }
}
