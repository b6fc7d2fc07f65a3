package io.lockstep.harness.cluster;

import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Shell;

/** Keeps some callers away from the client port of a site's members. All other ports stay open, and so does the way out. */
public final class Gate {
    /** Where members can serve the operator while the gate is closed to clients. */
    public static final int OPERATOR_PORT = 2381;

    private static final String TABLE = "table bridge gate";
    /** A table must exist to be deleted. */
    private static final String NO_TABLE = TABLE + " {}\ndelete " + TABLE + "\n";

    private final RunFolder run;

    public Gate(Cluster site) {
        this.run = site.folder();
    }

    /** As an operator takes a site out of the load balancer. The other site still reaches it. */
    public void closeToClients() {
        close("iifname \"v-cl\"");
    }

    /** Clients still reach it. */
    public void closeTo(Cluster other) {
        close("ip saddr " + other.folder().address(0) + "/24 iifname != \"v-cl\"");
    }

    public void open() {
        apply(NO_TABLE);
    }

    private void close(String callers) {
        apply(NO_TABLE + TABLE + " {\n"
                + "  chain path {\n"
                + "    type filter hook forward priority 0; policy accept;\n"
                + "    " + callers + " tcp dport " + Cluster.CLIENT_PORT + " drop\n"
                + "  }\n"
                + "}\n");
    }

    private void apply(String script) {
        Shell.mustWithInput(script, "nsenter", run.inside("sw"), "nft", "-f", "-");
    }
}
