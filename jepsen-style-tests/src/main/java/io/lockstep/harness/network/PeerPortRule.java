package io.lockstep.harness.network;

import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.server.ServerKind;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One rule of nft for the packets that arrive at a host's peer port, in a {@link NamespaceNetwork}.
 *
 * @param table the name of the rule's own table
 */
record PeerPortRule(RunResources run, String table) {
    private static final Pattern COUNTER = Pattern.compile("counter packets (\\d+)");

    /** @param rule what follows the match of the port; it must have a counter, which starts at zero */
    void install(int node, String rule) {
        apply(node, withoutTable() + """
                table ip %s {
                  chain inbound { type filter hook input priority 0; tcp dport %d %s; }
                }
                """.formatted(table, ServerKind.Address.PEER_PORT, rule));
    }

    /** Returns how many packets the installed rule has counted. */
    long packets(int node) {
        Matcher counter =
                COUNTER.matcher(Shell.run("nsenter", run.inside("n" + node), "nft", "list", "table", "ip", table));
        return counter.find() ? Long.parseLong(counter.group(1)) : 0;
    }

    void remove(int node) {
        apply(node, withoutTable());
    }

    /** Creates the table before deleting it, because nft cannot delete a table that does not exist. */
    private String withoutTable() {
        return "table ip " + table + " {}\ndelete table ip " + table + "\n";
    }

    private void apply(int node, String script) {
        Shell.runWithInput(script, "nsenter", run.inside("n" + node), "nft", "-f", "-");
    }
}
