package io.lockstep.node.embedded;

import java.util.ArrayList;
import java.util.List;

/**
 * One client's own network path to an {@link EmbeddedCluster}, which a test can cut while other clients continue. Get
 * it from {@link EmbeddedCluster#link}, and give its {@link #endpoints} to the client. Thread-safe.
 */
public final class ClientLink {
    private final List<PausableTcpProxy> relays = new ArrayList<>();

    ClientLink(List<RestartableNode> members) {
        try {
            members.forEach(member -> relays.add(PausableTcpProxy.to(member.clientUrl())));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns one endpoint for each node, in the order of the nodes, like {@code http://127.0.0.1:34567}. */
    public List<String> endpoints() {
        return relays.stream().map(PausableTcpProxy::url).toList();
    }

    /**
     * Cuts the client off from all nodes, as a network partition does: neither side gets a message or an error, so
     * calls time out and leases expire. As with TCP, what is sent meanwhile may still arrive once the link has healed.
     */
    public void cut() {
        relays.forEach(PausableTcpProxy::cut);
    }

    /**
     * Restores the connections of this link. {@link EmbeddedCluster#heal} and {@link EmbeddedCluster#recover} heal all
     * links.
     */
    public void heal() {
        relays.forEach(PausableTcpProxy::heal);
    }

    void close() {
        relays.forEach(PausableTcpProxy::close);
    }
}
