package io.lockstep.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that a node is told at start. {@code initialCluster}, {@code newCluster} and {@code clusterToken} count only while
 * the data directory is empty.
 *
 * @param name this member's name in {@code initialCluster}
 * @param dataDirectory everything that the node keeps; locked against a second process
 * @param advertiseClientUrls how clients reach this node, told to the cluster
 * @param advertisePeerUrl how the other members reach this node: its identity in the raft group
 * @param initialCluster members that found the cluster, by name; the same on every founder
 * @param newCluster whether the cluster is founded now ({@code --initial-cluster-state new})
 * @param clusterToken tells apart clusters that are founded with the same addresses
 * @param maxClockDrift how much the rate of this machine's monotonic clock may be off, as a fraction: staleness bounds
 *     allow for it
 * @param auth how clients prove who they are, once auth is on
 * @param peerTls certificates of the peer port, both ways; empty: the peer port is open to anyone who reaches it
 * @param site how this node proves to another site who it is
 * @param recovery what this node may do after disks were lost
 * @param ports further listeners, and what the ports demand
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
        EtcdData.refuse(dataDirectory, name, initialCluster);
        // A node that has data takes its identity from there. It checks again if the data turns out to be empty.
        if (!Founding.isOver(dataDirectory)) {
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
                    "--client-cert-auth needs --cert-file, --key-file and --trusted-ca-file: who signed the clients'"
                            + " certificates");
        }
        ports.checkClients(listenClientUrls, clientTls);
    }

    /** A node that leaves recovery to the operator, and has no further listeners and no limits on TLS. */
    public NodeConfig(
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
            SiteAccess site) {
        this(
                name,
                dataDirectory,
                listenClientUrls,
                advertiseClientUrls,
                listenPeerUrl,
                advertisePeerUrl,
                initialCluster,
                newCluster,
                clusterToken,
                heartbeatInterval,
                electionTimeout,
                maxClockDrift,
                limits,
                upkeep,
                auth,
                clientTls,
                peerTls,
                site,
                Recovery.NONE,
                Ports.DEFAULT);
    }

    /** A node that needs no certificate and no password for another site. */
    public NodeConfig(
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
            Optional<TlsFiles> peerTls) {
        this(
                name,
                dataDirectory,
                listenClientUrls,
                advertiseClientUrls,
                listenPeerUrl,
                advertisePeerUrl,
                initialCluster,
                newCluster,
                clusterToken,
                heartbeatInterval,
                electionTimeout,
                maxClockDrift,
                limits,
                upkeep,
                auth,
                clientTls,
                peerTls,
                SiteAccess.NONE);
    }

    /** For a node inside another program: alone, with clients on a free port of 127.0.0.1, unless set otherwise. */
    public static EmbeddedConfig embedded(Path dataDirectory) {
        return new EmbeddedConfig(dataDirectory);
    }
}
