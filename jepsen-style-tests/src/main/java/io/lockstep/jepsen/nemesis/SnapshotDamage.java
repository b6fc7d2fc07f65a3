package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.node.raft.snapshot.SnapshotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The largest table in the newest snapshot of each node is damaged. The live state, which shares that file, keeps a sound one. */
final class SnapshotDamage {
    private static final String SNAPSHOTS = "raft/snapshot";
    private static final String TABLE = ".sst";
    private static final double MIDDLE = 0.5;

    private final Cluster cluster;
    private final List<Integer> nodes;
    private final FileDamage.Way way;
    private final Map<Path, FileDamage> damaged = new HashMap<>();

    SnapshotDamage(Cluster cluster, List<Integer> nodes, FileDamage.Way way) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.way = way;
    }

    /** Damages what is not damaged yet: a newer snapshot may have come. */
    void inflict() throws IOException {
        for (int node : nodes) {
            try {
                Optional<Path> table = newestTable(cluster.data(node).resolve(SNAPSHOTS));
                if (table.isPresent() && !damaged.containsKey(table.get())) {
                    damaged.put(table.get(), damage(table.get()));
                }
            } catch (NoSuchFileException | UncheckedIOException e) {
                // The node has just deleted that snapshot: there is a newer one.
            }
        }
    }

    private static Optional<Path> newestTable(Path snapshots) throws IOException {
        Optional<Path> newest = SnapshotFiles.newestIn(snapshots);
        if (newest.isEmpty()) {
            return newest;
        }
        try (Stream<Path> files = Files.walk(newest.get())) {
            return files.filter(file -> file.toString().endsWith(TABLE))
                    .max(Comparator.comparingLong(file -> file.toFile().length()));
        }
    }

    private FileDamage damage(Path table) throws IOException {
        // A file of its own first: the live state has the same one.
        Path copy = table.resolveSibling(table.getFileName() + ".copy");
        Files.copy(table, copy, StandardCopyOption.REPLACE_EXISTING);
        Files.move(copy, table, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        return FileDamage.inflict(table, way, MIDDLE);
    }

    /** Makes sound again what is still there. */
    void mend() throws IOException {
        for (FileDamage each : damaged.values()) {
            each.mend();
        }
        damaged.clear();
    }
}
