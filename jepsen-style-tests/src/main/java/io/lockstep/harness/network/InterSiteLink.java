package io.lockstep.harness.network;

import static io.lockstep.harness.network.NamespaceNetwork.nft;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.util.List;

/**
 * The single link between the networks of two clusters, which the names of faults call the cable. Clients never use it,
 * because they have an interface in each network.
 */
public final class InterSiteLink {
    /** This link is treated as that of node 0, a number that no real node has. */
    private static final int NUMBER = 0;

    private static final String PLUG = "v-n" + NUMBER;
    private static final int RESTORE_ATTEMPTS = 10;

    private final RunResources near;
    private final RunResources far;
    private final PacketFaultInjector packetFaults;

    private InterSiteLink(RunResources near, RunResources far) {
        this.near = near;
        this.far = far;
        this.packetFaults = new PacketFaultInjector(near);
    }

    /** Joins two networks that are up. */
    public static InterSiteLink between(RunResources near, int nearNodes, RunResources far, int farNodes)
            throws IOException {
        InterSiteLink siteLink = new InterSiteLink(near, far);
        Shell.run(
                "ip",
                "link",
                "add",
                "name",
                PLUG,
                "netns",
                near.namespace("sw"),
                "type",
                "veth",
                "peer",
                "name",
                PLUG,
                "netns",
                far.namespace("sw"));
        Shell.run("ip", "-n", far.namespace("sw"), "link", "set", PLUG, "master", "br0", "up");
        siteLink.packetFaults.insert(NUMBER);
        keepClientsOut(near, PacketFaultInjector.outer(NUMBER));
        keepClientsOut(far, PLUG);
        route(near, nearNodes, far);
        route(far, farNodes, near);
        return siteLink;
    }

    /**
     * Keeps client traffic off this link. Otherwise a node could reach the clients through the other network, because
     * the clients' host answers for all its addresses on each interface.
     */
    private static void keepClientsOut(RunResources run, String plug) {
        String script = "table bridge cable {\n"
                + "  chain path {\n"
                + "    type filter hook forward priority 0; policy accept;\n"
                + "    iifname \"v-cl\" oifname \"" + plug + "\" drop\n"
                + "    iifname \"" + plug + "\" oifname \"v-cl\" drop\n"
                + "  }\n"
                + "  chain calls {\n"
                + "    type filter hook forward priority 1; policy accept;\n"
                + "  }\n"
                + "}\n";
        nft(run, script);
    }

    private static void route(RunResources from, int nodes, RunResources to) {
        for (int node = 1; node <= nodes; node++) {
            Shell.run("ip", "-n", from.namespace("n" + node), "route", "add", to.address(0) + "/24", "dev", "eth0");
        }
    }

    /** Cuts the link. Reports a problem if packets still pass. */
    public ProblemList cut() {
        set("down");
        return ProblemList.unless(!passes(), "packets still pass between the sites");
    }

    /**
     * Drops the packets that one site sends to the other's client ports. Calls in the opposite direction still work.
     * Reports a problem if a call gets through.
     */
    public ProblemList cutOneWay(boolean fromNear) {
        RunResources from = fromNear ? near : far;
        RunResources to = fromNear ? far : near;
        int port = ServerKind.Address.CLIENT_PORT;
        nft(to, "add rule bridge cable calls ip saddr " + from.address(0) + "/24 tcp dport " + port + " drop\n");
        String connect = "exec 3<>/dev/tcp/" + to.address(1) + "/" + port;
        Shell.Result call = Shell.attempt("nsenter", from.inside("n1"), "timeout", "1", "bash", "-c", connect);
        return ProblemList.unless(!call.ok(), "calls still pass between the sites");
    }

    /** Delays packets by 40 ms in each direction. Reports a problem if no delay is measured. */
    public ProblemList slowDown() throws IOException {
        return packetFaults.inject(NUMBER, PacketFaultInjector.PacketFault.DELAY, 1, far.address(1));
    }

    /** Undoes any cut or delay. Reports a problem if no packet passes. */
    public ProblemList restore() throws IOException {
        set("up");
        packetFaults.restore(NUMBER);
        List.of(near, far).forEach(run -> nft(run, "flush chain bridge cable calls\n"));
        for (int attempt = 0; attempt < RESTORE_ATTEMPTS; attempt++) {
            if (passes()) {
                return ProblemList.NONE;
            }
        }
        return ProblemList.of("no packet passes between the sites");
    }

    private void set(String state) {
        Shell.run("ip", "-n", near.namespace("sw"), "link", "set", PLUG, state);
    }

    private boolean passes() {
        List<String> ping = List.of("nsenter", near.inside("n1"), "ping", "-n", "-c", "1", "-W", "1", far.address(1));
        return Shell.attempt(ping.toArray(String[]::new)).ok();
    }
}
