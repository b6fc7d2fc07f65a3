package io.lockstep.node.config;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The founders of a cluster. Each computes the ids of the cluster and of all founders from the same settings, so they
 * agree without a message.
 *
 * @param clusterId never 0
 * @param members in the order of their ids (unsigned)
 */
public record Founding(long clusterId, List<Founder> members) {
    /**
     * A founder.
     *
     * @param memberId never 0
     */
    public record Founder(long memberId, String name, HostPort peerUrl) {}

    public static Founding of(Map<String, HostPort> initialCluster, String token) {
        return of(initialCluster, token, "");
    }

    /**
     * Computes the ids.
     *
     * @param origin the backup from which the founders were restored; empty if they start without data
     */
    public static Founding of(Map<String, HostPort> initialCluster, String token, String origin) {
        List<Founder> members = new TreeMap<>(initialCluster)
                .entrySet().stream()
                        .map(e -> new Founder(
                                hash("member", token, e.getKey(), e.getValue().url()), e.getKey(), e.getValue()))
                        .sorted((a, b) -> Long.compareUnsigned(a.memberId(), b.memberId()))
                        .toList();
        String[] parts = new String[members.size() + 2];
        parts[0] = "cluster";
        parts[1] = token;
        for (int i = 0; i < members.size(); i++) {
            parts[i + 2] = Long.toHexString(members.get(i).memberId());
        }
        long emptyId = hash(parts);
        // Members that were restored and members that were not belong to different clusters, and refuse each other.
        return new Founding(origin.isEmpty() ? emptyId : hash("restored", Long.toHexString(emptyId), origin), members);
    }

    /**
     * Checks the settings with which a node starts for the first time, as a founder or to join.
     *
     * @throws ConfigException if they do not fit together
     */
    public static void check(String name, HostPort advertisePeerUrl, Map<String, HostPort> initialCluster) {
        HostPort own = initialCluster.get(nameIn(initialCluster, name, advertisePeerUrl));
        if (own == null) {
            throw ConfigException.of(
                    "initial-cluster",
                    initialCluster.keySet(),
                    "does not name this member: --name is \"" + name + "\"; add " + name + "=" + advertisePeerUrl);
        }
        if (!own.equals(advertisePeerUrl)) {
            throw ConfigException.of(
                    "initial-cluster",
                    name + "=" + own,
                    "differs from --initial-advertise-peer-urls " + advertisePeerUrl + "; both must be the same");
        }
        for (HostPort peer : initialCluster.values()) {
            if (peer.isAnyAddress() || peer.host().contains("%")) {
                throw ConfigException.of(
                        "initial-cluster", peer, "must be a host name or an address that the other members can reach");
            }
        }
        if (initialCluster.values().stream().distinct().count() != initialCluster.size()) {
            throw ConfigException.of("initial-cluster", initialCluster, "names one address twice");
        }
    }

    /**
     * The name under which a node stands among the first members. That is its own, or its address if they were found in
     * DNS, which has no names.
     */
    public static String nameIn(Map<String, HostPort> initialCluster, String name, HostPort advertisePeerUrl) {
        String address = advertisePeerUrl.authority();
        return !initialCluster.containsKey(name) && initialCluster.containsKey(address) ? address : name;
    }

    /** Whether the directory has a state, so that the settings for a first start no longer count. */
    static boolean isOver(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve("state/CURRENT"));
    }

    public Founder member(String name) {
        return members.stream()
                .filter(m -> m.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ConfigException("no member is named \"" + name + "\" in --initial-cluster"));
    }

    private static long hash(String... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (String part : parts) {
                byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
                digest.update(ByteBuffer.allocate(4).putInt(bytes.length).array());
                digest.update(bytes);
            }
            long hash = ByteBuffer.wrap(digest.digest()).getLong();
            return hash == 0 ? 1 : hash;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
