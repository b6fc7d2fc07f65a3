package io.lockstep.isolated;

import static io.lockstep.isolated.Arguments.notNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings of an {@link IsolatedCluster}. Not thread-safe. */
public final class IsolatedClusterBuilder {
    private final int nodes;
    private final List<String> flags = new ArrayList<>();
    private Optional<Path> directory = Optional.empty();
    private boolean tls;

    IsolatedClusterBuilder(int nodes) {
        this.nodes = nodes;
    }

    /**
     * Sets the data directory, which is kept after the cluster is closed. If it already holds a cluster, that cluster
     * is restarted. The default is a temporary directory.
     */
    public IsolatedClusterBuilder directory(Path directory) {
        this.directory = Optional.of(notNull(directory, "the directory"));
        return this;
    }

    /**
     * Makes the client ports use TLS, with generated certificates that {@link IsolatedCluster#tls} returns. With the
     * flag {@code --client-cert-auth}, the nodes also demand the client's certificate.
     */
    public IsolatedClusterBuilder tls() {
        this.tls = true;
        return this;
    }

    /**
     * Adds flags of {@code kv node} for each node, such as {@code --max-txn-ops=1000}. The heartbeat interval is 50 ms
     * and the election timeout 500 ms, unless a flag sets them. The cluster chooses the nodes' names, directories and
     * URLs itself, and refuses those flags. The environment's variables have no effect.
     */
    public IsolatedClusterBuilder flags(String... flags) {
        for (String flag : notNull(flags, "the flags")) {
            this.flags.add(notNull(flag, "a flag"));
        }
        return this;
    }

    /**
     * Starts all nodes in parallel, and blocks until every node answers.
     *
     * @throws IllegalArgumentException if the number of nodes or a flag is wrong
     * @throws IllegalStateException if a node fails to start, the cluster is not ready within 2 minutes, or the thread
     *     is interrupted
     */
    public IsolatedCluster start() {
        BundledServer bundled = BundledServer.get();
        ServerObject server = bundled.server();
        Workspace workspace = bundled.workspace();
        workspace.retain();
        try {
            Object cluster = server.get("start", nodes, directory, tls, List.copyOf(flags));
            return new IsolatedCluster(new ServerObject(cluster), tls ? new ClusterTls(server) : null, workspace);
        } catch (RuntimeException e) {
            workspace.release();
            throw e;
        }
    }
}
