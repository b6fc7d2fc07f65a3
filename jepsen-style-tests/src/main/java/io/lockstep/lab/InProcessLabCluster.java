package io.lockstep.lab;

import io.grpc.Channel;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.node.embedded.ClusterStartException;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three members in this process, for running without root. Partitions are simulated by dropping messages. */
final class InProcessLabCluster implements LabCluster {
    private static final String LOG_FILE_PROPERTY = "lockstep.log.file";

    private final EmbeddedCluster cluster;
    private final Thread hook = new Thread(this::closeOnce, "lab-cleanup");
    /** Guarded by this: both the shutdown hook and the lab's thread may close the cluster. */
    private boolean open;

    /** The lock makes a signal wait until the cluster has started, so that its folder can be removed. */
    private InProcessLabCluster() {
        synchronized (this) {
            Runtime.getRuntime().addShutdownHook(hook);
            cluster = EmbeddedCluster.start(NODES);
            open = true;
        }
    }

    /** @param logFolder receives the members' log, unless this process has already set up its logging */
    static InProcessLabCluster start(Path logFolder) {
        if (System.getProperty(LOG_FILE_PROPERTY) == null) {
            System.setProperty(
                    LOG_FILE_PROPERTY, logFolder.resolve("members.log").toString());
        }
        return new InProcessLabCluster();
    }

    @Override
    public String isolation() {
        return "three members in one process, which drops the messages that cross the partition";
    }

    @Override
    public List<String> endpoints() {
        return cluster.endpoints().stream()
                .map(url -> url.substring(url.lastIndexOf('/') + 1))
                .toList();
    }

    @Override
    public Channel channel(int node) {
        return cluster.channel(node - 1);
    }

    /** Does nothing: in-process channels have no reconnect backoff. */
    @Override
    public void reconnect() {}

    @Override
    public Optional<Integer> leader() {
        OptionalInt leader = cluster.leader();
        return leader.isPresent() ? Optional.of(leader.getAsInt() + 1) : Optional.empty();
    }

    @Override
    public ProblemList awaitReady(Duration timeout) {
        try {
            cluster.awaitReady(timeout);
            return ProblemList.NONE;
        } catch (ClusterStartException late) {
            return ProblemList.of(String.valueOf(late.getMessage()));
        }
    }

    @Override
    public void cutOff(int node) {
        cluster.isolate(node - 1);
    }

    @Override
    public void heal() {
        // Unlike heal(), this does not wait for the nodes: the lab measures how they catch up.
        cluster.partition(IntStream.range(0, NODES).boxed().collect(Collectors.toSet()));
    }

    @Override
    public void kill(int node) {
        cluster.kill(node - 1);
    }

    @Override
    public void start(int node) {
        cluster.restart(node - 1);
    }

    private synchronized void closeOnce() {
        if (open) {
            open = false;
            cluster.close();
        }
    }

    @Override
    public void close() {
        closeOnce();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The JVM is shutting down, and the hook closes the cluster.
        }
    }
}
