package io.lockstep.harness.cluster;

import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.server.ServerKind;

/** A firewall for the client port of a site's members. Other ports and outgoing connections stay open. */
public final class ClientPortFirewall {
    /** A second client port, on which members can serve the operator while the firewall blocks clients. */
    public static final int OPERATOR_PORT = 2381;

    private static final String TABLE = "table bridge gate";
    /** Creates the table before deleting it, because nft cannot delete a table that does not exist. */
    private static final String NO_TABLE = TABLE + " {}\ndelete " + TABLE + "\n";

    private final RunResources run;

    public ClientPortFirewall(Cluster site) {
        this.run = site.resources();
    }

    /** Blocks the clients, as if the site was taken out of the load balancer. The other site still gets through. */
    public void closeToClients() {
        close("iifname \"v-cl\"");
    }

    /** Blocks the members of another site. Clients still get through. */
    public void closeTo(Cluster other) {
        close("ip saddr " + other.resources().address(0) + "/24 iifname != \"v-cl\"");
    }

    public void open() {
        apply(NO_TABLE);
    }

    private void close(String callers) {
        apply(NO_TABLE + TABLE + " {\n"
                + "  chain path {\n"
                + "    type filter hook forward priority 0; policy accept;\n"
                + "    " + callers + " tcp dport " + ServerKind.Address.CLIENT_PORT + " drop\n"
                + "  }\n"
                + "}\n");
    }

    private void apply(String script) {
        Shell.runWithInput(script, "nsenter", run.inside("sw"), "nft", "-f", "-");
    }
}
