package io.lockstep.node;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Restores a backup into the data directory of one member of a new cluster.
 *
 * @deprecated Released by accident, and kept for the programs that use it. Run {@code kv snapshot restore}.
 */
@Deprecated
public record Restore(
        String name,
        Path directory,
        Map<String, HostPort> cluster,
        String clusterToken,
        long bumpRevisions,
        boolean markCompacted,
        boolean skipDigest,
        List<HostPort> source) {
    /** Checks the arguments as {@code kv snapshot restore} checks its flags. */
    public Restore {
        BackupRestorer checked = new BackupRestorer(
                name, directory, cluster, clusterToken, bumpRevisions, markCompacted, skipDigest, urls(source));
        cluster = checked.cluster();
        source = List.copyOf(source);
    }

    private static List<String> urls(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::url).toList();
    }

    /** Describes the restore of a cluster that follows no other site. */
    public Restore(
            String name,
            Path directory,
            Map<String, HostPort> cluster,
            String clusterToken,
            long bumpRevisions,
            boolean markCompacted,
            boolean skipDigest) {
        this(name, directory, cluster, clusterToken, bumpRevisions, markCompacted, skipDigest, List.of());
    }

    /** Restores the file, and returns the description of the backup. Blocks. */
    public BackupManifest from(Path file) throws IOException {
        return new BackupRestorer(
                        name,
                        directory,
                        cluster,
                        clusterToken,
                        bumpRevisions == 0 ? BackupRestorer.BY_CLOCK : bumpRevisions,
                        markCompacted,
                        skipDigest,
                        urls(source))
                .from(file);
    }
}
