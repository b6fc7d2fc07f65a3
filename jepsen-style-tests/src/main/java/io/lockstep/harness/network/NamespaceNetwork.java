package io.lockstep.harness.network;

import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Gives each node its own host: a network namespace with one address. A bridge in a further namespace connects the
 * hosts, and drops packets by source and destination. The rule uses no connection tracking, so a cut also stops open
 * connections. Clients use one interface in the root namespace, which is never cut.
 */
public final class NamespaceNetwork implements PartitionableNetwork {
    private static final int CLIENT_HOST = 254;
    /** Matches nft's output, such as "198.18.3.1 . 198.18.3.2 counter packets 5 bytes 140". */
    private static final Pattern COUNTED = Pattern.compile("([\\d.]+) \\. ([\\d.]+) counter packets (\\d+)");
    /** How long a probe may take to reach the switch, on a slow link. */
    private static final Duration PROBE_ARRIVAL = Duration.ofSeconds(5);

    private final RunResources run;
    private final int nodes;

    public NamespaceNetwork(RunResources run, int nodes) {
        this.run = run;
        this.nodes = nodes;
    }

    @Override
    public void up() {
        String bridge = run.namespace("sw");
        run.createSwitch();
        Shell.run("ip", "-n", bridge, "link", "add", "br0", "type", "bridge");
        Shell.run("ip", "-n", bridge, "link", "set", "br0", "up");
        for (int node = 1; node <= nodes; node++) {
            String host = run.namespace("n" + node);
            Shell.run("ip", "netns", "add", host);
            Shell.run("ip", "-n", host, "link", "set", "lo", "up");
            plug("v-n" + node, "eth0", host);
            Shell.run("ip", "-n", host, "addr", "add", run.address(node) + "/24", "dev", "eth0");
            Shell.run("ip", "-n", host, "link", "set", "eth0", "up");
        }
        String leg = run.clientInterface();
        Shell.run("ip", "link", "add", leg, "type", "veth", "peer", "name", "v-cl", "netns", bridge);
        Shell.run("ip", "-n", bridge, "link", "set", "v-cl", "master", "br0", "up");
        Shell.run("ip", "addr", "add", run.address(CLIENT_HOST) + "/24", "dev", leg);
        Shell.run("ip", "link", "set", leg, "up");
        nft(
                run,
                "table bridge jepsen {\n"
                        + "  set cut { type ipv4_addr . ipv4_addr; counter; }\n"
                        + "  chain path {\n"
                        + "    type filter hook forward priority 0; policy accept;\n"
                        + "    ip saddr . ip daddr @cut drop\n"
                        + "  }\n"
                        + "}\n");
    }

    private void plug(String port, String device, String host) {
        String bridge = run.namespace("sw");
        Shell.run(
                "ip", "link", "add", "name", device, "netns", host, "type", "veth", "peer", "name", port, "netns",
                bridge);
        Shell.run("ip", "-n", bridge, "link", "set", port, "master", "br0", "up");
    }

    /** Changes the rules of a run's switch. */
    static void nft(RunResources run, String script) {
        Shell.runWithInput(script, "nsenter", run.inside("sw"), "nft", "-f", "-");
    }

    @Override
    public ServerKind.Address address(int node) {
        return new ServerKind.Address("n" + node, run.address(node), run.address(node));
    }

    /** nsenter execs the command, so the started process is the server itself. */
    @Override
    public List<String> commandPrefix(int node) {
        return List.of("nsenter", run.inside("n" + node));
    }

    @Override
    public void cut(Collection<Link> links) {
        String elements = links.stream()
                .map(link -> run.address(link.from()) + " . " + run.address(link.to()))
                .collect(Collectors.joining(", "));
        nft(
                run,
                "flush set bridge jepsen cut\n"
                        + (links.isEmpty() ? "" : "add element bridge jepsen cut { " + elements + " }\n"));
    }

    /** Sends a packet along each link, and returns the links on which the switch did not drop it. */
    @Override
    public List<Link> notCut(Collection<Link> links) {
        for (Link link : links) {
            probe(link);
        }
        return Wait.poll(PROBE_ARRIVAL, 50, () -> withoutDrops(links), List::isEmpty);
    }

    private List<Link> withoutDrops(Collection<Link> links) {
        String listed = Shell.run("nsenter", run.inside("sw"), "nft", "list", "set", "bridge", "jepsen", "cut");
        List<Link> dropping = COUNTED.matcher(listed)
                .results()
                .filter(match -> Long.parseLong(match.group(3)) > 0)
                .map(match -> new Link(hostOf(match.group(1)), hostOf(match.group(2))))
                .toList();
        return links.stream().filter(link -> !dropping.contains(link)).toList();
    }

    private static int hostOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf('.') + 1));
    }

    /** Sends one datagram to the discard port. The rule's counter then shows whether the switch dropped it. */
    private void probe(Link link) {
        Shell.attempt(
                "nsenter",
                run.inside("n" + link.from()),
                "bash",
                "-c",
                "echo probe > /dev/udp/" + run.address(link.to()) + "/9");
    }

    /** ss lists the sockets that it has closed. It closes none if the kernel lacks CONFIG_INET_DIAG_DESTROY. */
    @Override
    public boolean reset(int node) {
        String ofPeers = "( sport = :%1$d or dport = :%1$d )".formatted(ServerKind.Address.PEER_PORT);
        return Shell.run("nsenter", run.inside("n" + node), "ss", "-HKtn", "state", "established", ofPeers)
                .contains(run.address(node));
    }

    @Override
    public void refuse(int node, boolean refused) {
        String rule = "tcp dport " + ServerKind.Address.PEER_PORT + " tcp flags syn reject with tcp reset;";
        String script = """
                table ip refusal {}
                delete table ip refusal
                table ip refusal {
                  chain inbound { type filter hook input priority 0; %1$s }
                  chain outbound { type filter hook output priority 0; %1$s }
                }
                """.formatted(refused ? rule : "");
        Shell.runWithInput(script, "nsenter", run.inside("n" + node), "nft", "-f", "-");
    }

    @Override
    public boolean isFullyConnected() {
        String listed = Shell.run("nsenter", run.inside("sw"), "nft", "list", "set", "bridge", "jepsen", "cut");
        Matcher matcher = COUNTED.matcher(listed);
        return !matcher.find();
    }

    /** Does nothing: removing the run's folder also removes the namespaces. */
    @Override
    public void close() {}
}
