package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.option.NodeOptions;

/** JRaft's node options plus the transport, because JRaft's global RPC client factory is given only the options. */
public final class RaftNodeOptions extends NodeOptions {
    private final PeerTransport transport;

    public RaftNodeOptions(PeerTransport transport) {
        this.transport = transport;
    }

    PeerTransport transport() {
        return transport;
    }
}
