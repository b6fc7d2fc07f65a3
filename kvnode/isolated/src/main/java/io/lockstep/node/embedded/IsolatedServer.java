package io.lockstep.node.embedded;

import io.lockstep.node.config.ConfigException;
import io.lockstep.node.raft.RaftStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What {@code io.lockstep.isolated} calls in the server's class loader. The build moves this package into one of the
 * bundled jars, so the application does not see it. Any thread may call it.
 */
public final class IsolatedServer {
    private final Path workspace;

    /** Guarded by this, for the threads of tests that run in parallel. */
    private @Nullable GeneratedCertificates certificates;

    /** Whether JRaft's pools are prepared. Guarded by this, for the same threads. */
    private boolean prepared;

    /** @param workspace a folder for temporary files, which the caller deletes */
    public IsolatedServer(Path workspace) {
        this.workspace = workspace;
    }

    public EmbeddedCluster start(int nodes, Optional<Path> directory, boolean tls, List<String> flags)
            throws IOException, GeneralSecurityException, ReflectiveOperationException {
        prepare();
        EmbeddedClusterBuilder builder = EmbeddedCluster.builder(nodes).temporaryParent(workspace);
        directory.ifPresent(builder::directory);
        try {
            ClusterFlags settings = new ClusterFlags(nodes, flags, tls ? certificates() : null);
            IsolatedLogConfigurator.setLevel(settings.logLevel());
            return builder.adjustment(settings::applyTo).start();
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private synchronized void prepare() throws ReflectiveOperationException {
        try {
            if (!prepared) {
                IsolatedLogConfigurator.ignoreChosenProvider();
                JRaftIdleThreads.expire();
                prepared = true;
            }
        } catch (RaftStartException e) {
            throw new IllegalStateException("the cluster can't start: " + e.getMessage(), e);
        }
    }

    public synchronized GeneratedCertificates certificates() throws IOException, GeneralSecurityException {
        if (certificates == null) {
            certificates = new GeneratedCertificates(Files.createTempDirectory(workspace, "tls-"));
        }
        return certificates;
    }
}
