package io.lockstep.isolated;

import java.util.List;

/**
 * One client's own network path to an {@link IsolatedCluster}, which a test can cut while other clients continue. Get
 * it from {@link IsolatedCluster#link}, and give its {@link #endpoints} to the client. Thread-safe.
 */
public final class IsolatedLink {
    private final ServerObject link;

    IsolatedLink(ServerObject link) {
        this.link = link;
    }

    /** Returns one endpoint for each node, in the order of the nodes, like {@code http://127.0.0.1:34567}. */
    public List<String> endpoints() {
        return link.get("endpoints");
    }

    /**
     * Cuts the client off from all nodes, as a network partition does: neither side gets a message or an error, so
     * calls time out and leases expire. As with TCP, what is sent meanwhile may still arrive once the link has healed.
     */
    public void cut() {
        link.call("cut");
    }

    /** Restores the connections of this link. {@link IsolatedCluster#heal} heals all links. */
    public void heal() {
        link.call("heal");
    }
}
