package io.lockstep.node.config;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The members that bootstrap a cluster. Each of them computes the cluster id and all member ids from the same settings,
 * so they agree without exchanging a message.
 *
 * <p>Don't use this class in new programs. It is public only for compatibility.
 *
 * @param clusterId never 0
 * @param members sorted by id, unsigned
 */
public record Founding(long clusterId, List<Founder> members) {
    /**
     * A member that bootstraps the cluster.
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
     * @param origin identifies the backup from which the members were restored; empty if they start without data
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
        // A restored cluster gets another id than an empty one with the same settings, so restored and empty members
        // refuse each other.
        return new Founding(origin.isEmpty() ? emptyId : hash("restored", Long.toHexString(emptyId), origin), members);
    }

    /**
     * Checks the settings of a node's first start, whether it bootstraps a cluster or joins one.
     *
     * @throws ConfigException if they contradict each other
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
     * Returns the name under which a node is listed among the first members. That is normally the node's own name. If
     * the members were found in DNS, whose records have no member names, it is the node's address.
     */
    public static String nameIn(Map<String, HostPort> initialCluster, String name, HostPort advertisePeerUrl) {
        String address = advertisePeerUrl.authority();
        return !initialCluster.containsKey(name) && initialCluster.containsKey(address) ? address : name;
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
