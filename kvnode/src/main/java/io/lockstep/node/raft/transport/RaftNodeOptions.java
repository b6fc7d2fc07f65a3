package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.concurrent.TimeUnit;

/**
 * JRaft's node options plus the transport, because JRaft's global RPC client factory is given only the options.
 *
 * <p>JRaft reads two timeouts from here whenever it judges a silence, and they grow while CPU time is short. They also grow while
 * a large request crosses a link: it may fill the link's buffer, which then drops heartbeats. That only delays elections. No read
 * relies on them.
 */
public final class RaftNodeOptions extends NodeOptions {
    /** Enough to replace the connection of heartbeats. It equals the longest extension for a lack of CPU time. */
    private static final long TRANSFER_EXTENSION_NANOS = TimeUnit.SECONDS.toNanos(3);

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
                + extensionMillis(transport.isReceiving(), transport.cpu().extensionNanos());
    }

    /** How long a leader stays without the responses of a majority. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return super.getLeaderLeaseTimeoutMs()
                + extensionMillis(transport.transferNanos() > 0, transport.cpu().longestExtensionNanos());
    }

    private static int extensionMillis(boolean isTransferring, long forCpuNanos) {
        return (int) TimeUnit.NANOSECONDS.toMillis(isTransferring ? TRANSFER_EXTENSION_NANOS : forCpuNanos);
    }
}
