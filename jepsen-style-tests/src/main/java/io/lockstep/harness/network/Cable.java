package io.lockstep.harness.network;

import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Shell;
import java.io.IOException;
import java.util.List;

/**
 * The only way between the hosts of two clusters, each of which has a network of its own. Clients never use it: they have a leg in either
 * network.
 */
public final class Cable {
    /** As the link of a node that no cluster has. */
    private static final int NUMBER = 0;

    private static final String PLUG = "v-n" + NUMBER;
    private static final int MEND_ATTEMPTS = 10;

    private final RunFolder near;
    private final RunFolder far;
    private final Links links;

    private Cable(RunFolder near, RunFolder far) {
        this.near = near;
        this.far = far;
        this.links = new Links(near);
    }

    /** Joins two networks that are up. */
    public static Cable between(RunFolder near, int nearNodes, RunFolder far, int farNodes) throws IOException {
        Cable cable = new Cable(near, far);
        Shell.must(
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
        Shell.must("ip", "-n", far.namespace("sw"), "link", "set", PLUG, "master", "br0", "up");
        cable.links.insert(NUMBER);
        keepClientsOut(near, Links.outer(NUMBER));
        keepClientsOut(far, PLUG);
        route(near, nearNodes, far);
        route(far, farNodes, near);
        return cable;
    }

    /** Or hosts would find the way to clients through the other network, as these answer for all of their addresses on each leg. */
    private static void keepClientsOut(RunFolder run, String plug) {
        String script = "table bridge cable {\n"
                + "  chain path {\n"
                + "    type filter hook forward priority 0; policy accept;\n"
                + "    iifname \"v-cl\" oifname \"" + plug + "\" drop\n"
                + "    iifname \"" + plug + "\" oifname \"v-cl\" drop\n"
                + "  }\n"
                + "}\n";
        Shell.mustWithInput(script, "nsenter", run.inside("sw"), "nft", "-f", "-");
    }

    private static void route(RunFolder from, int nodes, RunFolder to) {
        for (int node = 1; node <= nodes; node++) {
            Shell.must("ip", "-n", from.namespace("n" + node), "route", "add", to.address(0) + "/24", "dev", "eth0");
        }
    }

    /** Returns what shows that it is whole, or an empty text. */
    public String cut() {
        set("down");
        return passes() ? "packets still pass between the sites" : "";
    }

    /** Packets take 40 ms more, each way. Returns what shows that they do not, or an empty text. */
    public String slowDown() throws IOException {
        return links.trouble(NUMBER, Links.Trouble.DELAY, 1, far.address(1));
    }

    /** Returns what shows that nothing passes, or an empty text. */
    public String mend() throws IOException {
        set("up");
        links.restore(NUMBER);
        for (int attempt = 0; attempt < MEND_ATTEMPTS; attempt++) {
            if (passes()) {
                return "";
            }
        }
        return "no packet passes between the sites";
    }

    private void set(String state) {
        Shell.must("ip", "-n", near.namespace("sw"), "link", "set", PLUG, state);
    }

    private boolean passes() {
        List<String> ping = List.of("nsenter", near.inside("n1"), "ping", "-n", "-c", "1", "-W", "1", far.address(1));
        return Shell.attempt(ping.toArray(String[]::new)).ok();
    }
}
