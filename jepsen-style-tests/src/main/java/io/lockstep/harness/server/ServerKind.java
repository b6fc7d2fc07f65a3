package io.lockstep.harness.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A server to test, Lockstep or etcd, and the command line that starts it. Both speak etcd's API, through which the
 * harness checks whether a member is ready.
 */
public interface ServerKind {

    String name();

    /** Returns whether the server offers reads with bounded staleness, and reports the staleness of its responses. */
    default boolean provesStaleness() {
        return false;
    }

    /** Returns the command up to the server's own flags. */
    List<String> program();

    /** The launcher or binary that the user named, if any. */
    default Optional<Path> file() {
        return Optional.empty();
    }

    /** Returns the name of the bug that was planted in this server, or an empty string. */
    default String plantedBug() {
        return "";
    }

    /** Returns flags to append to the common ones. */
    default List<String> extraFlags() {
        return List.of();
    }

    /** Whether a watch with {@code prev_kv} gets the previous value from its first event on. */
    default boolean sendsPrevKvFromStart() {
        return true;
    }

    /** Returns the settings with which a lagging member soon needs a snapshot. */
    Snapshots snapshots();

    /**
     * @param flags make members take snapshots often and keep little of their logs
     * @param entries how many log entries a member must miss before the others have truncated those that it needs
     * @param installed the metric that counts the snapshots that a member has received
     */
    record Snapshots(List<String> flags, long entries, String installed) {
        public Snapshots {
            flags = List.copyOf(flags);
        }
    }

    /** Returns this server with more flags. Flags that it already has keep their values. */
    ServerKind with(List<String> flags);

    /** Merges two lists of flags. If both have a flag of the same name, the one in {@code given} wins. */
    static List<String> merged(List<String> given, List<String> others) {
        List<String> all = new ArrayList<>(given);
        for (String flag : others) {
            String name = flag.substring(0, flag.indexOf('=') + 1);
            if (given.stream().noneMatch(each -> each.startsWith(name))) {
                all.add(flag);
            }
        }
        return all;
    }

    /**
     * The addresses of a member.
     *
     * @param peersReachItAt the {@code host:port} that peers connect to: the member's own, or that of a relay
     */
    record Address(String name, String host, int clientPort, int peerPort, String peersReachItAt) {
        public static final int CLIENT_PORT = 2379;
        public static final int PEER_PORT = 2380;

        /** Creates an address with etcd's default ports, which only a host with its own network namespace may use. */
        public Address(String name, String host, String peerHost) {
            this(name, host, CLIENT_PORT, PEER_PORT, peerHost + ":" + PEER_PORT);
        }

        /** Returns the client port as {@code host:port}. */
        public String client() {
            return host + ":" + clientPort;
        }

        public String clientUrl() {
            return "http://" + client();
        }

        public String peerUrl() {
            return "http://" + peersReachItAt;
        }
    }

    /**
     * The settings for starting one member.
     *
     * @param all the addresses of all members, including this one
     * @param token distinguishes this cluster from others
     * @param joins whether the member joins a running cluster; otherwise it bootstraps one with the others
     */
    record Launch(Address member, List<Address> all, String token, Path dataFolder, boolean joins) {

        /** Returns the value of {@code --initial-cluster}. */
        public String initialCluster() {
            return all.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(","));
        }

        /** Flags that etcd and Lockstep share. */
        public List<String> flags() {
            return List.of(
                    "--name", member.name(),
                    "--data-dir", dataFolder.toString(),
                    "--listen-client-urls", member.clientUrl(),
                    "--advertise-client-urls", member.clientUrl(),
                    "--listen-peer-urls", "http://" + member.host() + ":" + member.peerPort(),
                    "--initial-advertise-peer-urls", member.peerUrl(),
                    "--initial-cluster", initialCluster(),
                    "--initial-cluster-state", joins ? "existing" : "new",
                    "--initial-cluster-token", token);
        }
    }

    default List<String> command(Launch launch) {
        List<String> command = new ArrayList<>(program());
        command.addAll(launch.flags());
        command.addAll(List.of("--heartbeat-interval", "100", "--election-timeout", "1000"));
        command.addAll(extraFlags());
        return command;
    }
}
