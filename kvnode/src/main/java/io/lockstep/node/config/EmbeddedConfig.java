package io.lockstep.node.config;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the configuration of a node that runs inside another program. By default, the node is a single-member cluster
 * that serves clients on a free port of 127.0.0.1. Not thread-safe.
 */
public final class EmbeddedConfig {
    private static final String LOOPBACK = "127.0.0.1";

    private final Path dataDirectory;
    private String name = "embedded";
    private Map<String, HostPort> cluster = Map.of();
    private String token = Settings.INITIAL_CLUSTER_TOKEN.standard();
    private boolean newCluster = true;
    private List<HostPort> clientUrls = List.of(new HostPort(LOOPBACK, 0, false));
    private Duration heartbeatInterval = Duration.ofMillis(Settings.HEARTBEAT_INTERVAL.standard());
    private Duration electionTimeout = Duration.ofMillis(Settings.ELECTION_TIMEOUT.standard());
    private NodeLimits limits = NodeLimits.DEFAULT;
    private Upkeep upkeep = Upkeep.DEFAULT;
    private AuthSettings auth = AuthSettings.DEFAULT;
    private Optional<TlsFiles> clientTls = Optional.empty();
    private Optional<TlsFiles> peerTls = Optional.empty();
    private SiteAccess site = SiteAccess.NONE;
    private Recovery recovery = Recovery.NONE;
    private Ports ports = Ports.DEFAULT;

    EmbeddedConfig(Path dataDirectory) {
        this.dataDirectory = dataDirectory;
    }

    /**
     * Makes this node a member of a cluster of several. Otherwise it is a single-member cluster that no other node can
     * join, with a random identity that is stored in the data directory.
     *
     * @param name this member's name, a key of {@code peerUrls}
     * @param peerUrls the peer URL of every member by name, this one included, such as {@code http://10.0.0.1:2380};
     *     must be the same on all members
     * @param token distinguishes clusters that are bootstrapped with the same addresses; must be the same on all
     *     members
     */
    public EmbeddedConfig memberOf(String name, Map<String, String> peerUrls, String token) {
        Map<String, HostPort> members = new LinkedHashMap<>();
        peerUrls.forEach((member, url) -> members.put(member, HostPort.parse("initial-cluster", url)));
        this.name = name;
        this.cluster = members;
        this.token = token;
        return this;
    }

    /**
     * Makes this node join the running cluster given to {@link #memberOf}, from which it gets its identity and data.
     * Its peer URL must have been added there with MemberAdd.
     */
    public EmbeddedConfig joining() {
        this.newCluster = false;
        return this;
    }

    /**
     * Sets the URLs on which the node listens for clients, such as {@code http://127.0.0.1:2379}. Port 0 picks a free
     * port. With no URL, the node is reachable only through {@code KvNode.channel()}.
     */
    public EmbeddedConfig clientUrls(String... urls) {
        this.clientUrls = List.of(urls).stream()
                .map(url -> HostPort.parseListening("listen-client-urls", url))
                .toList();
        return this;
    }

    /**
     * Sets how often the leader sends a heartbeat, and how long a follower waits for one before it starts an election.
     * The timeout must be at least five times the interval.
     */
    public EmbeddedConfig timing(Duration heartbeatInterval, Duration electionTimeout) {
        this.heartbeatInterval = heartbeatInterval;
        this.electionTimeout = electionTimeout;
        return this;
    }

    /** Sets the limits on requests, the log and learners. */
    public EmbeddedConfig limits(NodeLimits limits) {
        this.limits = limits;
        return this;
    }

    /** Sets the quota, automatic compaction and the check for corruption. */
    public EmbeddedConfig upkeep(Upkeep upkeep) {
        this.upkeep = upkeep;
        return this;
    }

    /** Sets how clients authenticate once auth is enabled. */
    public EmbeddedConfig auth(AuthSettings auth) {
        this.auth = auth;
        return this;
    }

    /** Sets the certificate of the client port. At least one client URL must then begin with https. */
    public EmbeddedConfig clientTls(TlsFiles files) {
        this.clientTls = Optional.of(files);
        return this;
    }

    /** Sets the certificate for connections to and from other members. Peer URLs must then begin with https. */
    public EmbeddedConfig peerTls(TlsFiles files) {
        this.peerTls = Optional.of(files);
        return this;
    }

    /** Sets additional listeners, and restrictions on TLS and HTTP. */
    public EmbeddedConfig ports(Ports ports) {
        this.ports = ports;
        return this;
    }

    /** Sets the credentials with which this node calls other sites. */
    public EmbeddedConfig site(SiteAccess access) {
        this.site = access;
        return this;
    }

    /** Sets how this node recovers from lost disks. */
    public EmbeddedConfig recovery(Recovery recovery) {
        this.recovery = recovery;
        return this;
    }

    /**
     * Validates the settings. For a single-member cluster, this also creates the data directory.
     *
     * @throws ConfigException if a setting is invalid, or the data directory can't be written
     */
    public NodeConfig build() {
        boolean alone = cluster.isEmpty();
        HostPort own = alone ? madeUpAddress() : cluster.get(name);
        if (own == null) {
            throw new ConfigException("the cluster " + cluster.keySet() + " does not name this node, \"" + name + "\"");
        }
        return new NodeConfig(
                name,
                dataDirectory,
                clientUrls,
                clientUrls,
                alone ? new HostPort(LOOPBACK, 0, peerTls.isPresent()) : own,
                own,
                alone ? Map.of(name, own) : cluster,
                alone || newCluster,
                token,
                heartbeatInterval,
                electionTimeout,
                Settings.MAX_CLOCK_DRIFT.standard() / 100,
                limits,
                upkeep,
                auth,
                clientTls,
                peerTls,
                site,
                recovery,
                ports);
    }

    /**
     * Returns a random peer address for a single-member cluster, and stores it in the data directory. The address
     * identifies the member, so the address must be unique within the process and the same at each start. It need not
     * be reachable.
     */
    private HostPort madeUpAddress() {
        EtcdDataDirGuard.refuse(dataDirectory);
        Path file = DataDirEntry.EMBEDDED.in(dataDirectory);
        try {
            if (!Files.exists(file)) {
                PosixFiles.createPrivateDirectories(dataDirectory);
                String fresh = Long.toHexString(new SecureRandom().nextLong() | Long.MIN_VALUE);
                DurableFiles.write(file, fresh.getBytes(StandardCharsets.UTF_8));
            }
            String label = Files.readString(file, StandardCharsets.UTF_8).strip();
            return new HostPort(label + ".invalid", 1, peerTls.isPresent());
        } catch (IOException e) {
            throw new ConfigException(
                    "--data-dir: \"" + dataDirectory + "\" can't be used: " + ExceptionMessages.of(e));
        }
    }
}
