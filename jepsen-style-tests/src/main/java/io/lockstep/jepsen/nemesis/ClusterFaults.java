package io.lockstep.jepsen.nemesis;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.RangeRequest;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.harness.cluster.AdminClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.disk.FsyncFaultInjector;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.client.NodeClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Faults that change the cluster: members leave and join, leadership moves, history is compacted, and a follower falls
 * so far behind that it needs a snapshot.
 */
final class ClusterFaults {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RETRY_MILLIS = 100;
    /** How long to wait before a compaction, so that the watches that record the history can receive it first. */
    private static final int HEARD_MILLIS = 1_000;

    private static final int BETWEEN_MOVES_MILLIS = 1_200;

    private static final Duration REFUSAL = Duration.ofSeconds(30);
    private static final String ARRIVED_DAMAGED = "arrived damaged";
    private static final String CHANGING = "lockstep_members_changing";
    /** The file that names a member's current state directory. */
    private static final String LIVE_STATE = "/state/CURRENT";

    private ClusterFaults() {}

    interface Attempt {
        /** Returns whether the attempt has succeeded. */
        boolean run() throws IOException;
    }

    /**
     * Repeats an attempt until it succeeds, because a cluster that has just lost a member rejects many requests.
     * Reports the problem {@code otherwise} on timeout.
     */
    static ProblemList retryWithin(Duration timeout, String otherwise, Attempt attempt) {
        long deadline = System.nanoTime() + timeout.toNanos();
        String why = "";
        while (System.nanoTime() - deadline < 0) {
            try {
                if (attempt.run()) {
                    return ProblemList.NONE;
                }
            } catch (StatusRuntimeException | ClientException | IOException e) {
                why = ": " + e.getMessage();
            }
            Wait.millis(RETRY_MILLIS);
        }
        return ProblemList.of(otherwise + why);
    }

    /** Asks the node {@code other} whether {@code node} is in the list of members. */
    private static boolean isMember(Cluster cluster, int other, int node) {
        return cluster
                .admin(other)
                .ask(client -> client.cluster().members(Consistency.linearizable()))
                .getMembersList()
                .stream()
                .anyMatch(member -> member.getPeerURLsList().equals(List.of(cluster.peerUrl(node))));
    }

    /** Removes a dead node from the cluster. It joins again without its data, as a new member. */
    static Fault replaceDead(Cluster cluster, List<Integer> nodes) {
        return leave(cluster, nodes.get(0), true);
    }

    /** Removes a running node, which must notice that and exit. It then joins again as a new member. */
    static Fault removeAlive(Cluster cluster, List<Integer> nodes) {
        return leave(cluster, nodes.get(0), false);
    }

    /** Removes a node, and partitions the remaining even number of nodes into halves, so that neither is a majority. */
    static Fault halves(Cluster cluster, List<Integer> all) {
        Fault gone = replaceDead(cluster, all);
        List<Integer> rest = all.subList(1, all.size());
        Fault apart = NetworkFaults.partition(cluster, rest.subList(0, rest.size() / 2));
        return Fault.of(() -> gone.begin().and(apart.begin()), () -> apart.end().and(gone.end()));
    }

    static ProblemList awaitEnd(Cluster cluster, int node) throws IOException {
        return retryWithin(TIMEOUT, "n" + node + " is still running after its removal", () -> !cluster.isAlive(node));
    }

    private static Fault leave(Cluster cluster, int node, boolean dead) {
        return Fault.of(
                () -> {
                    long member = member(cluster, node);
                    ProblemList killed = dead ? cluster.kill(List.of(node)) : ProblemList.NONE;
                    cluster.allowExit(List.of(node));
                    return killed.and(remove(cluster, neighbour(cluster, node), node, member))
                            .and(awaitEnd(cluster, node));
                },
                () -> rejoin(cluster, neighbour(cluster, node), node));
    }

    /** Returns the member id of a running node. Retries, because on a busy machine the node may not answer at once. */
    static long member(Cluster cluster, int node) {
        return Wait.poll(TIMEOUT, RETRY_MILLIS, () -> cluster.health().status(node), Optional::isPresent)
                .map(NodeStatus::member)
                .orElseThrow(() -> new IllegalStateException("n" + node + " does not report its member id"));
    }

    /** Returns the next node that knows a leader, since several nodes may be down or have no leader. */
    static int neighbour(Cluster cluster, int node) {
        return IntStream.range(0, cluster.size() - 1)
                .map(step -> 1 + (node + step) % cluster.size())
                .filter(other -> cluster.health()
                        .status(other)
                        .filter(NodeStatus::knowsLeader)
                        .isPresent())
                .findFirst()
                .orElse(1 + node % cluster.size());
    }

    /** @param other the node that receives the request */
    static ProblemList remove(Cluster cluster, int other, int node, long member) throws IOException {
        cluster.recordRemoval(node, System.nanoTime());
        return retryWithin(TIMEOUT, "n" + node + " was not removed", () -> {
            if (isMember(cluster, other, node)) {
                cluster.admin(other).ask(client -> client.cluster().remove(member));
            }
            return true;
        });
    }

    /**
     * Adds a removed node again without its data, and waits until it is a voter.
     *
     * @param other the node that receives the request
     */
    static ProblemList rejoin(Cluster cluster, int other, int node) throws IOException {
        ProblemList added = retryWithin(TIMEOUT, "n" + node + " was not added", () -> {
            if (!isMember(cluster, other, node)) {
                cluster.admin(other).ask(client -> client.cluster().add(List.of(cluster.peerUrl(node)), false));
            }
            return true;
        });
        cluster.join(node);
        return added.and(awaitLeader(cluster, node)).and(awaitVotes(cluster));
    }

    static ProblemList awaitLeader(Cluster cluster, int node) {
        return retryWithin(
                Nemesis.RECOVERY,
                "n" + node + " finds no leader",
                () -> cluster.health()
                        .status(node)
                        .filter(NodeStatus::knowsLeader)
                        .isPresent());
    }

    /** Waits until all new members are voters. etcd lacks the metric for this, but makes them voters at once. */
    static ProblemList awaitVotes(Cluster cluster) {
        return retryWithin(Nemesis.RECOVERY, "a new member has no vote", () -> {
            Optional<Integer> leader = cluster.health().leader();
            return leader.isPresent() && metric(cluster, leader.get(), CHANGING) == 0;
        });
    }

    /** Returns the value of a metric, or 0 if the node has no such metric. */
    static double metric(Cluster cluster, int node, String name) throws IOException {
        try {
            return cluster.health().metric(node, name).orElse(0);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Transfers leadership again and again. */
    static Fault moveLeader(Cluster cluster, List<Integer> nodes) {
        return new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                int leader = FaultTarget.leader(cluster);
                int next = 1 + leader % cluster.size();
                long member = member(cluster, next);
                return retryWithin(TIMEOUT, "n" + next + " does not lead", () -> {
                    if (cluster.health().leader().equals(Optional.of(next))) {
                        return true;
                    }
                    cluster.admin(FaultTarget.leader(cluster))
                            .ask(client -> client.maintenance()
                                    .moveLeader(client.endpoints().get(0), member));
                    return false;
                });
            }

            @Override
            public ProblemList sustain(long millis) throws IOException {
                ProblemList problems = ProblemList.NONE;
                long endNanos = System.nanoTime() + millis * 1_000_000;
                while (System.nanoTime() - endNanos < 0) {
                    Wait.millis(BETWEEN_MOVES_MILLIS);
                    problems = problems.and(begin());
                }
                return problems;
            }

            @Override
            public ProblemList end() {
                return ProblemList.NONE;
            }
        };
    }

    /** Compacts the history up to the present, after the watches that record it have had time to receive it. */
    static Fault compact(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    List<Long> revisions = new ArrayList<>();
                    ProblemList silent = retryWithin(TIMEOUT, "not every node has a history to compact", () -> {
                        revisions.clear();
                        nodes.forEach(node -> cluster.health()
                                .status(node)
                                .map(NodeStatus::revision)
                                .filter(revision -> revision > 1)
                                .ifPresent(revisions::add));
                        return revisions.size() == nodes.size();
                    });
                    if (!silent.isEmpty()) {
                        return silent;
                    }
                    Wait.millis(HEARD_MILLIS);
                    int leader = FaultTarget.leader(cluster);
                    long revision = lastDeletion(cluster, leader, Collections.min(revisions));
                    cluster.compact(leader, revision);
                    boolean gone = isCompacted(cluster.admin(leader), revision - 1);
                    return ProblemList.unless(gone, "revision " + (revision - 1) + " can still be read");
                },
                () -> ProblemList.NONE);
    }

    private static boolean isCompacted(AdminClient admin, long revision) {
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRevision(revision)
                .build();
        try {
            admin.ask(client -> client.raw().range(read));
            return false;
        } catch (ClientException e) {
            if (e.code() == Status.Code.OUT_OF_RANGE) {
                return true;
            }
            throw e;
        }
    }

    /**
     * Finds a recent deletion to compact up to, because servers have lost deletions at exactly the compact revision.
     */
    private static long lastDeletion(Cluster cluster, int node, long revision) {
        try (NodeClient client = NodeClient.of(cluster, node)) {
            return client.lastDeletion(revision);
        }
    }

    /** Partitions a follower until the others have truncated the entries that it needs: it then gets a snapshot. */
    static Fault laggingFollower(Cluster cluster, List<Integer> nodes) {
        return new LaggingFollower(cluster, nodes);
    }

    /** Makes a follower need a snapshot, and crashes it at the moment when the snapshot becomes its state. */
    static FaultKind.Factory crashAtInstall(FsyncFaultInjector.CrashPoint point) {
        return (cluster, nodes) -> new LaggingFollower(cluster, nodes) {
            @Override
            ProblemList comeBack(Fault apart) throws IOException {
                cluster.allowExit(nodes);
                nodes.forEach(node -> cluster.injectors().fsyncFaults().crash(cluster.name(node), point, LIVE_STATE));
                return apart.end()
                        .and(ProcessFaults.awaitCrash(cluster, nodes, point))
                        .and(ProcessFaults.restoreSyncs(cluster, nodes))
                        .and(cluster.start(nodes));
            }
        };
    }

    /**
     * Makes a follower need a snapshot, and damages that snapshot. The follower must reject it and get an intact one.
     */
    static FaultKind.Factory corruptSnapshot(FileCorruption.Way way) {
        return (cluster, nodes) -> new LaggingFollower(cluster, nodes) {
            @Override
            ProblemList comeBack(Fault apart) throws IOException {
                int node = nodes.get(0);
                List<Integer> others =
                        cluster.nodes().stream().filter(other -> other != node).toList();
                SnapshotCorruption corruption = new SnapshotCorruption(cluster, others, way);
                long refusedBefore = timesPrinted(cluster, node, ARRIVED_DAMAGED);
                ProblemList problems;
                try {
                    corruption.inflict();
                } finally {
                    problems = apart.end();
                }
                try {
                    problems = problems.and(
                            retryWithin(REFUSAL, "n" + node + " accepted a damaged snapshot, or was sent none", () -> {
                                corruption.inflict();
                                return timesPrinted(cluster, node, ARRIVED_DAMAGED) > refusedBefore;
                            }));
                } finally {
                    corruption.repair();
                }
                return problems.and(awaitInstalled());
            }
        };
    }

    /** Counts the lines with this text in a node's log, which covers all its processes. */
    private static long timesPrinted(Cluster cluster, int node, String text) throws IOException {
        try (Stream<String> lines = Files.lines(cluster.log(node), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }

    private static class LaggingFollower implements Fault {
        /** This timeout is long because an etcd member must miss thousands of entries. */
        private static final Duration TIMEOUT = Duration.ofSeconds(90);
        /** How many entries to add between two pauses. The members need time to take their snapshots. */
        private static final int PADDING = 20;

        private final Cluster cluster;
        private final int node;
        private final Fault apart;
        private final ServerKind.Snapshots snapshots;
        private double installedBefore;

        LaggingFollower(Cluster cluster, List<Integer> nodes) {
            this.cluster = cluster;
            this.node = nodes.get(0);
            this.apart = NetworkFaults.partition(cluster, nodes);
            this.snapshots = cluster.kind().snapshots();
        }

        @Override
        public final ProblemList begin() throws IOException {
            installedBefore = metric(cluster, node, snapshots.installed());
            return apart.begin();
        }

        /**
         * Lasts until the others have so many new entries that they must have truncated their logs. It adds entries
         * itself, because clients that wait for the absent member write little.
         */
        @Override
        public final ProblemList sustain(long millis) throws IOException {
            long behind =
                    cluster.health().status(node).map(NodeStatus::logIndex).orElse(0L);
            Wait.millis(millis);
            return retryWithin(TIMEOUT, "too little was written for a snapshot", () -> {
                Optional<Integer> leader = cluster.health().leader();
                leader.ifPresent(other -> cluster.health().padLog(other, PADDING, 0));
                return leader.flatMap(cluster.health()::status)
                        .filter(status -> status.logIndex() >= behind + snapshots.entries())
                        .isPresent();
            });
        }

        @Override
        public final ProblemList end() throws IOException {
            return comeBack(apart);
        }

        /** Ends the partition, and waits until the follower has installed a snapshot. */
        ProblemList comeBack(Fault apart) throws IOException {
            return apart.end().and(awaitInstalled());
        }

        final ProblemList awaitInstalled() throws IOException {
            return retryWithin(
                    TIMEOUT,
                    "n" + node + " came back without a snapshot",
                    () -> metric(cluster, node, snapshots.installed()) > installedBefore);
        }
    }
}
