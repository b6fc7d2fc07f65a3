package io.lockstep.lab;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.server.LockstepServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Three processes, each in its own network namespace, joined by a bridge that can drop packets. Needs root. */
final class NamespaceLabCluster implements LabCluster {

    private final Cluster cluster;
    private final Path logFolder;
    private final List<ManagedChannel> channels = new ArrayList<>();

    private NamespaceLabCluster(Cluster cluster, Path logFolder) {
        this.cluster = cluster;
        this.logFolder = logFolder;
    }

    /** Starts the members without waiting until they are ready. */
    static NamespaceLabCluster start(Path logFolder) throws IOException {
        Cluster cluster = Cluster.start(new Cluster.Spec(LockstepServer.onClassPath(List.of()), NODES, logFolder));
        NamespaceLabCluster labCluster = new NamespaceLabCluster(cluster, logFolder);
        for (int node : cluster.nodes()) {
            labCluster.channels.add(NettyChannelBuilder.forTarget(cluster.clientTarget(node))
                    .usePlaintext()
                    .disableRetry()
                    .build());
        }
        return labCluster;
    }

    @Override
    public String isolation() {
        return "three processes, each in a network namespace of its own; the switch between them drops packets";
    }

    @Override
    public List<String> endpoints() {
        return cluster.nodes().stream().map(cluster::clientTarget).toList();
    }

    @Override
    public Channel channel(int node) {
        return channels.get(node - 1);
    }

    @Override
    public void reconnect() {
        channels.forEach(ManagedChannel::resetConnectBackoff);
    }

    @Override
    public Optional<Integer> leader() {
        return cluster.health().leader();
    }

    @Override
    public ProblemList awaitReady(Duration timeout) {
        ProblemList missing = cluster.health().awaitReady(timeout); // returns early if a member has exited
        List<String> ended = cluster.unexpectedEvents();
        return ended.isEmpty() ? missing : ProblemList.of(String.join(", ", ended) + ": see the logs in " + logFolder);
    }

    @Override
    public void cutOff(int node) {
        must(cluster.isolate(node));
    }

    @Override
    public void heal() {
        must(cluster.healNetwork());
    }

    @Override
    public void kill(int node) {
        must(cluster.kill(List.of(node)));
    }

    @Override
    public void start(int node) throws IOException {
        must(cluster.start(List.of(node)));
    }

    private static void must(ProblemList problems) {
        if (!problems.isEmpty()) {
            throw new IllegalStateException("a fault had no effect: " + problems.describe());
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }
}
