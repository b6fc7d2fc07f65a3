package io.lockstep.node.rpc.http;

import java.util.List;

/**
 * What keeps the scripts of foreign web pages away from the node. A list that is empty or has "*" allows all.
 *
 * @param origins whose pages a browser may give the answers to
 * @param hosts under which names the node answers without TLS: a foreign name can be made to resolve to this node
 * @param gateway whether the API is served as JSON
 * @param strictJson whether its answers leave out {@code OwnFields}
 */
public record HttpAccess(List<String> origins, List<String> hosts, boolean gateway, boolean strictJson) {
    public static final HttpAccess OPEN = new HttpAccess(List.of(), List.of(), true, false);

    boolean allowsAllOrigins() {
        return origins.isEmpty() || origins.contains("*");
    }

    boolean allowsAllHosts() {
        return hosts.isEmpty() || hosts.contains("*");
    }

    /** @param authority the header Host, with or without a port */
    boolean allowsHost(String authority) {
        int colon = authority.lastIndexOf(':');
        String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
        return hosts.stream().anyMatch(allowed -> host.equalsIgnoreCase(allowed) || host.equals("[" + allowed + "]"));
    }
}
