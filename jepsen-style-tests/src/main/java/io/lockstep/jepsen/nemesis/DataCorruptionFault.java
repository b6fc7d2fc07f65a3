package io.lockstep.jepsen.nemesis;

import io.grpc.StatusRuntimeException;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.jepsen.client.NodeClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Damages the files of stopped nodes, and starts the nodes again. The damage is a flipped bit, a truncated file, or the
 * loss of all files. A node may refuse to run, or repair itself from other members, but it must not continue as if
 * nothing was missing.
 *
 * <p>When the fault ends, each node that refused is replaced by a new member, as its log advises. The files of the
 * other nodes are restored.
 */
final class DataCorruptionFault implements Fault {
    /** Where the log is damaged: near its end, because the newest entries are still needed. */
    private static final double NEAR_THE_END = 0.9;

    private static final double MIDDLE = 0.5;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_DIFFERENCES = 30;
    /** How long a server gets to notice the damage by itself and exit. */
    private static final Duration NOTICED = Duration.ofSeconds(3);

    /** Which of a node's files are damaged. */
    enum Part {
        LOG("raft/log", ".*\\.(log|segment)"),
        STATE("state", ".*\\.sst"),
        ALL("", ".*");

        private final String folder;
        private final String names;

        Part(String folder, String names) {
            this.folder = folder;
            this.names = names;
        }
    }

    /**
     * @param member the node's member id before the damage
     * @param file empty if all files were deleted
     */
    private record DamagedNode(int node, long member, Optional<FileCorruption> file) {}

    private final Cluster cluster;
    private final List<Integer> nodes;
    private final Part part;
    private final FileCorruption.Way way;
    private final List<DamagedNode> damagedNodes = new ArrayList<>();
    private final Set<Integer> refused = new TreeSet<>();
    /** The nodes that kept running with the damage, but could not read all their keys in the end. */
    private final Set<Integer> failed = new TreeSet<>();

    private DataCorruptionFault(Cluster cluster, List<Integer> nodes, Part part, FileCorruption.Way way) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.part = part;
        this.way = way;
    }

    static DataCorruptionFault logFlipped(Cluster cluster, List<Integer> nodes) {
        return new DataCorruptionFault(cluster, nodes, Part.LOG, FileCorruption.Way.FLIP);
    }

    static FaultKind.Factory flip(Part part) {
        return (cluster, nodes) -> new DataCorruptionFault(cluster, nodes, part, FileCorruption.Way.FLIP);
    }

    static FaultKind.Factory cut(Part part) {
        return (cluster, nodes) -> new DataCorruptionFault(cluster, nodes, part, FileCorruption.Way.CUT);
    }

    /** Deletes all data, as if a disk was replaced without removing the member first. */
    static DataCorruptionFault emptied(Cluster cluster, List<Integer> nodes) {
        return new DataCorruptionFault(cluster, nodes, Part.ALL, FileCorruption.Way.CUT);
    }

    @Override
    public ProblemList begin() throws IOException {
        return killAndCorrupt().and(startCorrupted());
    }

    /** Kills the nodes and damages their files, without starting them again. */
    ProblemList killAndCorrupt() throws IOException {
        for (int node : nodes) {
            ClusterFaults.retryWithin(TIMEOUT, "", () -> fileOf(node).isPresent());
        }
        Map<Integer, Long> members = new HashMap<>();
        nodes.forEach(node -> members.put(node, ClusterFaults.member(cluster, node)));
        ProblemList problems = cluster.kill(nodes);
        for (int node : nodes) {
            Optional<Path> file = fileOf(node);
            if (file.isEmpty()) {
                problems = problems.and(ProblemList.of("no data in " + part.folder + " of n" + node));
            } else {
                damagedNodes.add(new DamagedNode(node, members.getOrDefault(node, 0L), corrupt(node, file.get())));
            }
        }
        return problems;
    }

    ProblemList startCorrupted() throws IOException {
        ProblemList problems = cluster.start(nodes);
        cluster.allowExit(nodes);
        for (int node : nodes) {
            String otherwise = "n" + node + " neither finds a leader nor exits";
            ProblemList stuck = ClusterFaults.retryWithin(Nemesis.RECOVERY, otherwise, () -> {
                if (!cluster.isAlive(node)) {
                    refused.add(node);
                }
                return refused.contains(node)
                        // Wait until the node knows a leader. Answering is not enough: a node that is about to refuse
                        // its damaged data answers for a moment too.
                        || cluster.health()
                                .status(node)
                                .filter(NodeStatus::knowsLeader)
                                .isPresent();
            });
            if (part == Part.ALL && !stuck.isEmpty()) {
                refused.add(node); // it waits forever: no running member knows it
            } else {
                problems = problems.and(stuck);
            }
        }
        return problems;
    }

    @Override
    public String detail() {
        return (refused.isEmpty() ? ", all ran" : ", refused to run: " + Nemesis.names(refused))
                + (failed.isEmpty() ? "" : ", could not read their keys: " + failed);
    }

    private Optional<Path> fileOf(int node) {
        return filesIn(cluster.data(node).resolve(part.folder).toFile())
                .filter(file -> file.getName().matches(part.names) && file.length() > 0)
                // To damage the state, pick its largest file: the newest file has only a few rows, which may never be
                // read.
                .max(Comparator.comparingLong(part == Part.STATE ? File::length : File::lastModified))
                .map(File::toPath);
    }

    /** Includes files that a running node deletes meanwhile. {@code Files.walk} would fail on those. */
    static Stream<File> filesIn(File tree) {
        File[] entries = tree.listFiles();
        return entries == null ? Stream.of(tree) : Stream.of(entries).flatMap(DataCorruptionFault::filesIn);
    }

    private Optional<FileCorruption> corrupt(int node, Path file) throws IOException {
        if (part == Part.ALL) {
            cluster.wipe(node);
            return Optional.empty();
        }
        return Optional.of(FileCorruption.inflict(file, way, part == Part.LOG ? NEAR_THE_END : MIDDLE));
    }

    @Override
    public ProblemList end() throws IOException {
        ProblemList problems = ProblemList.NONE;
        for (int node : nodes) {
            if (cluster.isAlive(node) && part != Part.ALL) {
                problems = problems.and(readAll(node));
            }
        }
        nodes.stream()
                .filter(node -> !cluster.isAlive(node))
                .forEach(refused::add); // some nodes notice the damage late
        for (DamagedNode damaged : damagedNodes) {
            int node = damaged.node();
            if (refused.contains(node)) {
                problems = problems.and(
                        ClusterFaults.remove(cluster, ClusterFaults.neighbour(cluster, node), node, damaged.member()));
            } else {
                cluster.kill(List.of(node));
                if (damaged.file().isPresent()) {
                    damaged.file().get().repair();
                }
                problems = problems.and(cluster.start(List.of(node)));
            }
        }
        // Add the nodes again only after all removals, because no member can join while another one is down.
        for (int node : refused) {
            problems = problems.and(ClusterFaults.rejoin(cluster, ClusterFaults.neighbour(cluster, node), node));
        }
        return problems;
    }

    /**
     * Compares a damaged node with a healthy one. The damaged node may fail to read its keys, but must not return wrong
     * ones.
     */
    private ProblemList readAll(int node) throws IOException {
        int other = cluster.nodes().stream()
                .filter(healthy -> !nodes.contains(healthy))
                .filter(healthy -> cluster.health()
                        .status(healthy)
                        .filter(NodeStatus::knowsLeader)
                        .isPresent())
                .findFirst()
                .orElseGet(() -> ClusterFaults.neighbour(cluster, node));
        AtomicInteger differences = new AtomicInteger();
        return ClusterFaults.retryWithin(
                TIMEOUT, "n" + node + " and n" + other + " never had the same revision", () -> {
                    Optional<Long> revision = cluster.health().status(other).map(NodeStatus::revision);
                    if (revision.isEmpty()
                            || cluster.health()
                                    .status(node)
                                    .filter(status -> status.revision() >= revision.get())
                                    .isEmpty()) {
                        return !cluster.isAlive(node);
                    }
                    long healthy = hash(other, revision.get());
                    try {
                        if (hash(node, revision.get()) == healthy) {
                            return true;
                        }
                        // Retry, because the hashes also differ while one node has compacted further than the other.
                        if (differences.incrementAndGet() < MAX_DIFFERENCES) {
                            return false;
                        }
                        cluster.recordViolation("n" + node + ", whose files are damaged, has another state than n"
                                + other + " at revision " + revision.get());
                    } catch (StatusRuntimeException e) {
                        failed.add(node);
                        ClusterFaults.retryWithin(NOTICED, "", () -> !cluster.isAlive(node));
                    }
                    return true;
                });
    }

    private long hash(int node, long revision) {
        try (NodeClient client = NodeClient.of(cluster, node)) {
            return client.hash(revision);
        }
    }
}
