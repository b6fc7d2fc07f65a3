package io.lockstep.harness.cluster;

import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A backup of one node, kept in the run's folder until the next backup replaces it. This JVM saves and restores it,
 * with the code of {@code kv snapshot}.
 */
public record NodeBackup(int node, Path file, BackupManifest manifest) {
    /** The applied index breaks ties, because some entries, such as the grant of a lease, change no revision. */
    private static final Comparator<NodeBackup> NEWEST = Comparator.comparingLong(NodeBackup::revision)
            .thenComparingLong(backup -> backup.manifest.getAppliedIndex());

    /** Backs up the data directory of each node, and returns the newest backup. All nodes must be down. */
    public static NodeBackup newestOfStopped(Cluster cluster) throws IOException {
        List<NodeBackup> backups = new ArrayList<>();
        for (int node : cluster.nodes()) {
            Path file = fileOf(cluster, node);
            try (OfflineMemberState member = OfflineMemberState.read(
                            cluster.data(node), cluster.resources().path());
                    OutputStream out = Files.newOutputStream(file)) {
                member.writeTo(out);
            }
            backups.add(checked(node, file));
        }
        return Collections.max(backups, NEWEST);
    }

    /** Backs up the node's own copy, since another fault may have cut it off. */
    public static NodeBackup ofRunning(Cluster cluster, int node) throws IOException {
        Path file = fileOf(cluster, node);
        try (KvClient client =
                        KvClient.builder().endpoints(cluster.clientTarget(node)).build();
                OutputStream out = Files.newOutputStream(file)) {
            client.maintenance()
                    .snapshot(Endpoint.parse(cluster.clientTarget(node)), Consistency.stale(), out, remaining -> {});
        }
        return checked(node, file);
    }

    private static Path fileOf(Cluster cluster, int node) {
        return cluster.resources().path().resolve(cluster.name(node) + ".db");
    }

    private static NodeBackup checked(int node, Path file) throws IOException {
        return new NodeBackup(node, file, BackupReader.check(file, false).manifest());
    }

    public long revision() {
        return manifest.getRevision();
    }

    /**
     * Replaces the data of each node by this backup. All nodes must be down.
     *
     * @param source the client URLs of the site to follow; empty if the cluster is to lead
     */
    public void restore(Cluster cluster, List<String> source) throws IOException {
        Map<String, HostPort> members = cluster.nodes().stream()
                .collect(Collectors.toMap(cluster::name, each -> HostPort.parse("peer", cluster.peerUrl(each))));
        String token = "restored-" + System.nanoTime();
        for (int each : cluster.nodes()) {
            cluster.wipe(each);
            new BackupRestorer(cluster.name(each), cluster.data(each), members, token, 0, false, false, source)
                    .from(file);
        }
    }
}
