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

/**
 * Damages the largest SST file in the newest snapshot of each node. The live state keeps an intact copy of that file.
 */
final class SnapshotCorruption {
    private static final String SNAPSHOTS = "raft/snapshot";
    private static final String TABLE = ".sst";
    private static final double MIDDLE = 0.5;

    private final Cluster cluster;
    private final List<Integer> nodes;
    private final FileCorruption.Way way;
    private final Map<Path, FileCorruption> damaged = new HashMap<>();

    SnapshotCorruption(Cluster cluster, List<Integer> nodes, FileCorruption.Way way) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.way = way;
    }

    /** Damages each node's newest snapshot, unless it is damaged already. Call it again to catch newer snapshots. */
    void inflict() throws IOException {
        for (int node : nodes) {
            try {
                Optional<Path> table = newestTable(cluster.data(node).resolve(SNAPSHOTS));
                if (table.isPresent() && !damaged.containsKey(table.get())) {
                    damaged.put(table.get(), corruption(table.get()));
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

    private FileCorruption corruption(Path table) throws IOException {
        // Replace the file by a copy first, because it is a hard link that the live state shares.
        Path copy = table.resolveSibling(table.getFileName() + ".copy");
        Files.copy(table, copy, StandardCopyOption.REPLACE_EXISTING);
        Files.move(copy, table, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        return FileCorruption.inflict(table, way, MIDDLE);
    }

    /** Repairs the damaged files that still exist. */
    void repair() throws IOException {
        for (FileCorruption each : damaged.values()) {
            each.repair();
        }
        damaged.clear();
    }
}
