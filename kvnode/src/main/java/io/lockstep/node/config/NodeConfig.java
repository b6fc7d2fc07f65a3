package io.lockstep.node.config;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The complete configuration of a node. Build it with {@link #embedded}, since the constructor changes with each new
 * setting. {@code initialCluster}, {@code newCluster} and {@code clusterToken} are used only while the data directory
 * is empty.
 *
 * @param name this member's name in {@code initialCluster}
 * @param dataDirectory where the node stores all its data; it is locked against a second process
 * @param advertiseClientUrls the URLs by which clients reach this node, published in the member list
 * @param advertisePeerUrl the main URL by which the other members reach this node
 * @param initialCluster the members that bootstrap the cluster, by name; the same on each of them
 * @param newCluster true to bootstrap a cluster, false to join a running one
 * @param clusterToken distinguishes clusters that are bootstrapped with the same addresses
 * @param maxClockDrift how much too fast or too slow this machine's monotonic clock may run, as a fraction; staleness
 *     bounds include this margin
 * @param auth how clients authenticate once auth is enabled
 * @param peerTls the certificates for connections to and from other members; if empty, anyone who can reach the peer
 *     port is trusted
 * @param site the credentials with which this node calls other sites
 * @param recovery how this node recovers from lost disks
 * @param ports additional listeners, and restrictions on TLS and HTTP
 */
public record NodeConfig(
        String name,
        Path dataDirectory,
        List<HostPort> listenClientUrls,
        List<HostPort> advertiseClientUrls,
        HostPort listenPeerUrl,
        HostPort advertisePeerUrl,
        Map<String, HostPort> initialCluster,
        boolean newCluster,
        String clusterToken,
        Duration heartbeatInterval,
        Duration electionTimeout,
        double maxClockDrift,
        NodeLimits limits,
        Upkeep upkeep,
        AuthSettings auth,
        Optional<TlsFiles> clientTls,
        Optional<TlsFiles> peerTls,
        SiteAccess site,
        Recovery recovery,
        Ports ports) {
    public NodeConfig {
        listenClientUrls = List.copyOf(listenClientUrls);
        advertiseClientUrls = List.copyOf(advertiseClientUrls);
        initialCluster = Map.copyOf(initialCluster);
        if (name.isBlank()) {
            throw ConfigException.of("name", name, "must not be empty");
        }
        EtcdDataDirGuard.refuse(dataDirectory);
        // Check the bootstrap settings only for an empty directory, since a node with data takes its identity from that
        // data. If the stored state turns out to be empty, the node checks these settings later. So does a node that
        // may replace a lost
        // member, whose address may have changed since the bootstrap.
        boolean mayReplace = recovery.replaceLostMembers() || DataDirEntry.REJOIN.isIn(dataDirectory);
        if (!new DataDirState(dataDirectory).hasState() && !(mayReplace && initialCluster.containsKey(name))) {
            Founding.check(name, advertisePeerUrl, initialCluster);
        }
        long heartbeatMillis = heartbeatInterval.toMillis();
        long electionMillis = electionTimeout.toMillis();
        Settings.HEARTBEAT_INTERVAL.check(heartbeatMillis);
        if (electionMillis < 5 * heartbeatMillis) {
            throw ConfigException.of(
                    Settings.ELECTION_TIMEOUT.name(),
                    electionMillis,
                    "is out of range: from 5 times --heartbeat-interval (" + 5 * heartbeatMillis
                            + ") to 50000 milliseconds");
        }
        Settings.ELECTION_TIMEOUT.check(electionMillis);
        Settings.MAX_CLOCK_DRIFT.check(100 * maxClockDrift);
        ports.checkPeers(listenPeerUrl, advertisePeerUrl, peerTls);
        if (auth.clientCertAuth() && clientTls.flatMap(TlsFiles::trustedCa).isEmpty()) {
            throw new ConfigException(
                    "--client-cert-auth needs --cert-file, --key-file and --trusted-ca-file, the CAs that signed the clients'"
                            + " certificates");
        }
        ports.checkClients(listenClientUrls, clientTls);
    }

    /**
     * Returns a builder for a node that runs inside another program. By default, the node is a single-member cluster
     * that serves clients on a free port of 127.0.0.1.
     */
    public static EmbeddedConfig embedded(Path dataDirectory) {
        return new EmbeddedConfig(dataDirectory);
    }
}
