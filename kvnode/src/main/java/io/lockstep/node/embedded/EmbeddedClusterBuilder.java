package io.lockstep.node.embedded;

import com.google.common.base.Throwables;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.config.Upkeep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings of an {@link EmbeddedCluster}. Not thread safe. */
public final class EmbeddedClusterBuilder {
    private static final int MAX_NODES = 5;

    /** How Netty's native transport and JRaft's registry report a port in use. The system's own text may be translated. */
    private static final Pattern PORT_TAKEN = Pattern.compile("bind\\(\\.\\.\\) failed|already used in this process");

    /** How often the start is tried, since another process may bind a free port before the node does. */
    private static final int TRIES = 3;

    private final int nodes;
    private @Nullable Path directory;
    private Duration heartbeatInterval = Duration.ofMillis(50);
    private Duration electionTimeout = Duration.ofMillis(500);
    private NodeLimits limits = NodeLimits.DEFAULT;
    private Upkeep upkeep = Upkeep.DEFAULT;
    private AuthSettings auth = AuthSettings.DEFAULT;
    private SiteAccess site = SiteAccess.NONE;
    private @Nullable Path temporaryParent;
    private UnaryOperator<NodeConfig> adjustment = UnaryOperator.identity();

    EmbeddedClusterBuilder(int nodes) {
        if (nodes < 1 || nodes > MAX_NODES || nodes % 2 == 0) {
            throw new IllegalArgumentException("a cluster of " + nodes + " nodes: it must be 1, 3 or 5");
        }
        this.nodes = nodes;
    }

    /**
     * Sets the data directory, which is kept after the cluster is closed. If it already holds a cluster, that cluster
     * is restarted. The default is a temporary directory.
     */
    public EmbeddedClusterBuilder directory(Path directory) {
        this.directory = directory;
        return this;
    }

    /**
     * Sets Raft's heartbeat interval and election timeout. The defaults are 50 ms and 500 ms. Lower values speed up
     * tests that lose a leader, but cause more spurious elections on a busy machine.
     */
    public EmbeddedClusterBuilder timing(Duration heartbeatInterval, Duration electionTimeout) {
        this.heartbeatInterval = heartbeatInterval;
        this.electionTimeout = electionTimeout;
        return this;
    }

    /** Sets each node's limits, such as the size of a request. */
    public EmbeddedClusterBuilder limits(NodeLimits limits) {
        this.limits = limits;
        return this;
    }

    /** Sets how each node maintains its store, such as its quota and automatic compaction. */
    public EmbeddedClusterBuilder upkeep(Upkeep upkeep) {
        this.upkeep = upkeep;
        return this;
    }

    /** Sets how the nodes authenticate clients once auth is enabled. */
    public EmbeddedClusterBuilder auth(AuthSettings auth) {
        this.auth = auth;
        return this;
    }

    /** Sets the credentials with which the nodes connect to another site, such as the site that they follow. */
    public EmbeddedClusterBuilder site(SiteAccess access) {
        this.site = access;
        return this;
    }

    /** For {@code lockstep-isolated}: sets the folder in which a temporary directory is created. */
    EmbeddedClusterBuilder temporaryParent(Path folder) {
        this.temporaryParent = folder;
        return this;
    }

    /** For {@code lockstep-isolated}: sets a function that gives each node its final configuration. */
    EmbeddedClusterBuilder adjustment(UnaryOperator<NodeConfig> adjustment) {
        this.adjustment = adjustment;
        return this;
    }

    /**
     * Starts all nodes in parallel, and blocks until every node answers.
     *
     * @throws ClusterStartException if a node fails to start, the cluster is not ready within 2 minutes, or the thread
     *     is interrupted
     */
    public EmbeddedCluster start() {
        ClusterStartException.throwIfInterrupted("starting the cluster");
        LogFilterInstaller.install();
        Path kept = directory;
        if (kept != null) {
            return startIn(kept, false);
        }
        for (int attempt = 1; ; attempt++) {
            Path fresh = newDirectory();
            try {
                return startIn(fresh, true);
            } catch (RuntimeException e) {
                EmbeddedCluster.delete(fresh);
                if (attempt == TRIES || !isPortTaken(e)) {
                    throw e;
                }
            }
        }
    }

    private EmbeddedCluster startIn(Path place, boolean temporary) {
        long begunNanos = System.nanoTime();
        StoredClusterPorts storedPorts = StoredClusterPorts.in(place, nodes);
        List<RestartableNode> members;
        try {
            members = members(place, storedPorts);
        } catch (RuntimeException wrongSetting) {
            storedPorts.ports().forEach(TestPortAllocator::release);
            throw wrongSetting;
        }
        try {
            RestartableNode.all(members, RestartableNode::start);
            return new EmbeddedCluster(place, temporary, storedPorts, members, begunNanos);
        } catch (ClusterStartException e) {
            throw e;
        } catch (RuntimeException e) {
            RestartableNode.all(members, RestartableNode::crash);
            storedPorts.ports().forEach(TestPortAllocator::release);
            throw new ClusterStartException("the cluster can't start: " + e.getMessage(), e);
        }
    }

    static boolean isPortTaken(RuntimeException failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof BindException
                        || PORT_TAKEN.matcher(cause.toString()).find());
    }

    private List<RestartableNode> members(Path place, StoredClusterPorts storedPorts) {
        List<RestartableNode> members = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            String name = StoredClusterPorts.name(node);
            NodeConfig config = NodeConfig.embedded(place.resolve(name))
                    .memberOf(name, storedPorts.peerUrls(), storedPorts.token())
                    .clientUrls(storedPorts.clientUrl(node))
                    .timing(heartbeatInterval, electionTimeout)
                    .limits(limits)
                    .upkeep(upkeep)
                    .auth(auth)
                    .site(site)
                    .build();
            members.add(new RestartableNode(node, adjustment.apply(config)));
        }
        return members;
    }

    private Path newDirectory() {
        try {
            return temporaryParent == null
                    ? Files.createTempDirectory("lockstep-cluster-")
                    : Files.createTempDirectory(temporaryParent, "cluster-");
        } catch (IOException e) {
            throw new UncheckedIOException("no temporary directory for the cluster: " + e, e);
        }
    }
}
