package io.lockstep.harness.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A server that can be tested, and how its process is started. Both kinds speak etcd's API, which says whether a member is ready; what a
 * member prints is its log.
 */
public interface ServerKind {

    String name();

    /** Whether it serves reads with bounded staleness, and says how stale an answer may be. */
    default boolean provesStaleness() {
        return false;
    }

    /** The program and what comes before the flags. */
    List<String> program();

    /** The launcher or binary that the user named, if any. */
    default Optional<Path> file() {
        return Optional.empty();
    }

    /** The name of the mistake that was planted in it, or empty. */
    default String mistake() {
        return "";
    }

    /** More flags, after the common ones. */
    default List<String> extraFlags() {
        return List.of();
    }

    /** Whether a watch with {@code prev_kv} gets the previous value from its first event on. */
    default boolean tellsBeforeAtOnce() {
        return true;
    }

    /** How a member that was away gets a snapshot instead of what it missed. */
    Snapshots snapshots();

    /**
     * @param flags with which members take snapshots often, and keep little of their logs
     * @param revisions after so many writes while a member is away, the others have truncated the entries that it needs
     * @param installed the metric that counts the snapshots which a member received
     */
    record Snapshots(List<String> flags, long revisions, String installed) {
        public Snapshots {
            flags = List.copyOf(flags);
        }
    }

    /** The same with more flags. Flags that it already has keep their value. */
    ServerKind with(List<String> flags);

    /** The given flags, and those of the others whose names are not among them. */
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
     * Where a member listens, and where it is reached.
     *
     * @param peersReachItAt host and port: its own, or those of a relay
     */
    record Address(String name, String host, int clientPort, int peerPort, String peersReachItAt) {
        public static final int CLIENT_PORT = 2379;
        public static final int PEER_PORT = 2380;

        /** With etcd's usual ports. */
        public Address(String name, String host, String peerHost) {
            this(name, host, CLIENT_PORT, PEER_PORT, peerHost + ":" + PEER_PORT);
        }

        /** Host and port. */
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
     * One member to be started.
     *
     * @param all with itself
     * @param token distinguishes this cluster from others
     * @param joins whether it joins a running cluster; otherwise it bootstraps one with the others
     */
    record Launch(Address member, List<Address> all, String token, Path dataFolder, boolean joins) {

        /** As {@code --initial-cluster} expects it. */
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

    /** The whole command line. */
    default List<String> command(Launch launch) {
        List<String> command = new ArrayList<>(program());
        command.addAll(launch.flags());
        command.addAll(List.of("--heartbeat-interval", "100", "--election-timeout", "1000"));
        command.addAll(extraFlags());
        return command;
    }
}
