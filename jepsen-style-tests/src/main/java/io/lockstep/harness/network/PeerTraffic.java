package io.lockstep.harness.network;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.server.ServerKind;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Counts the bytes between members at the switch, lists their connections, and drops some packets. */
public final class PeerTraffic {
    private static final int PEER_PORT = ServerKind.Address.PEER_PORT;
    /** Matches a line of ss: the local port, the bytes sent, and the bytes received if there are any. */
    private static final Pattern SOCKET =
            Pattern.compile(":(\\d+) +\\S+:" + PEER_PORT + "\\s.*?bytes_acked:(\\d+)(?: bytes_received:(\\d+))?");

    /**
     * A TCP connection that one member has opened to another.
     *
     * @param port its port at {@code from}
     * @param bytes what it has carried so far, in both directions
     */
    public record Connection(int from, int to, int port, long bytes) {}

    private final RunResources run;
    /** The range of the members' addresses. */
    private final String members;

    /** Starts counting in a {@link NamespaceNetwork} that is up. */
    public PeerTraffic(RunResources run, int nodes) {
        this.run = run;
        this.members = run.address(1) + "-" + run.address(nodes);
        // The priorities put both chains after the cuts. With packet faults a packet crosses several bridges, so it is
        // counted only at the receiver's port.
        NamespaceNetwork.nft(run, """
                table bridge peers {
                  set links { type ipv4_addr . ipv4_addr; flags dynamic; }
                  chain dropped { type filter hook forward priority 1; }
                  chain counted {
                    type filter hook forward priority 2;
                    oifname "v-n*" ip saddr %s ip daddr %s update @links { ip saddr . ip daddr counter }
                  }
                }
                """.formatted(members, members));
    }

    /** Returns the bytes of all IP packets so far from one member to another, without those that were dropped. */
    public long bytesSent(int from, int to) {
        String link = Pattern.quote(run.address(from) + " . " + run.address(to));
        return sum("set bridge peers links", link + " counter packets \\d+ bytes (\\d+)");
    }

    /** Returns the open connections from one member to the peer port of another. */
    public List<Connection> connections(int from, int to) {
        String peer = run.address(to) + ":" + PEER_PORT;
        String sockets =
                Shell.run("nsenter", run.inside("n" + from), "ss", "-HOtni", "state", "established", "dst", peer);
        return SOCKET.matcher(sockets)
                .results()
                .map(found ->
                        new Connection(from, to, Integer.parseInt(found.group(1)), number(found, 2) + number(found, 3)))
                .toList();
    }

    /** Silently drops a connection's packets, like a firewall that has forgotten it. New connections work. */
    public void drop(Connection connection) {
        String rule = "add rule bridge peers dropped ip saddr %s tcp sport %d ip daddr %s tcp dport %d counter drop\n";
        String from = run.address(connection.from());
        String to = run.address(connection.to());
        NamespaceNetwork.nft(
                run,
                rule.formatted(from, connection.port(), to, PEER_PORT)
                        + rule.formatted(to, PEER_PORT, from, connection.port()));
    }

    /** Silently drops the packets above this size between a member and the others, like a link with a wrong MTU. */
    public void dropLargerThan(int node, int bytes) {
        String rule = "add rule bridge peers dropped ip saddr %s ip daddr %s meta length > %d counter drop\n";
        String address = run.address(node);
        NamespaceNetwork.nft(run, rule.formatted(address, members, bytes) + rule.formatted(members, address, bytes));
    }

    /** Returns how many packets were dropped since the last {@link #restore}. */
    public long droppedPackets() {
        return sum("chain bridge peers dropped", "counter packets (\\d+)");
    }

    /** Lets all connections pass again. Reports a problem if no packet was dropped. */
    public ProblemList restore() {
        long dropped = droppedPackets();
        NamespaceNetwork.nft(run, "flush chain bridge peers dropped\n");
        return ProblemList.unless(dropped > 0, "the dropped connection carried no packet");
    }

    private static long number(MatchResult found, int group) {
        return found.group(group) == null ? 0 : Long.parseLong(found.group(group));
    }

    private long sum(String object, String counter) {
        return Pattern.compile(counter)
                .matcher(Shell.run("nsenter", run.inside("sw"), "nft", "list " + object))
                .results()
                .mapToLong(found -> number(found, 1))
                .sum();
    }
}
