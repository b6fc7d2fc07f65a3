package io.lockstep.harness.network;

import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/**
 * Gives the hosts of a {@link NamespaceNetwork} names, by which the members know each other. A member's JVM reads a
 * hosts file for each lookup and asks no name server, so changing that file changes where a name leads. Clients keep
 * using IP addresses.
 */
public final class HostNames {
    private final RunResources run;
    private final int nodes;
    private final Path file;
    private final PeerPortRule selfConnections;

    public HostNames(RunResources run, int nodes) throws IOException {
        this.run = run;
        this.nodes = nodes;
        this.file = run.path().resolve("hosts");
        this.selfConnections = new PeerPortRule(run, "names");
        correct();
    }

    /** Returns this address with a host name in its peer URL. */
    public static ServerKind.Address named(ServerKind.Address address) {
        return new ServerKind.Address(address.name(), address.host(), hostName(address.name()));
    }

    private static String hostName(String member) {
        return member + ".lockstep.test";
    }

    /** Returns the option that makes a JVM use these names. */
    public String jvmOption() {
        return "-Djdk.net.hosts.file=" + file;
    }

    /** Makes the name of each key's node lead to its value's node. Open connections stay as they are. */
    public void misdirect(Map<Integer, Integer> leadsTo) throws IOException {
        leadsTo.values().forEach(node -> selfConnections.install(node, "iif lo tcp flags syn counter"));
        write(leadsTo);
    }

    /**
     * Returns whether a node has connected to itself since another node's name began to lead to it. That proves the use
     * of the wrong name, whereas a connection from a third node looks like any other.
     */
    public boolean hasDialledItself(int node) {
        return selfConnections.packets(node) > 0;
    }

    /** Makes each name lead to its own node. */
    public void correct() throws IOException {
        write(Map.of());
    }

    /** Replaces the file in one step, so that no lookup finds half of it. */
    private void write(Map<Integer, Integer> leadsTo) throws IOException {
        String machine =
                Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
        StringBuilder lines = new StringBuilder("127.0.0.1 localhost " + machine + "\n");
        for (int node = 1; node <= nodes; node++) {
            lines.append(run.address(leadsTo.getOrDefault(node, node)) + " " + hostName("n" + node) + "\n");
        }
        Files.move(Files.writeString(file.resolveSibling("hosts.new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
