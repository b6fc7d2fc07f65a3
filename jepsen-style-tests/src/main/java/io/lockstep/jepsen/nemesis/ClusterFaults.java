package io.lockstep.jepsen.nemesis;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.RangeRequest;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.cluster.Operator;
import io.lockstep.harness.disk.Syncs;
import io.lockstep.harness.process.Pause;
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

/** What operators and time do to a cluster: members leave and join, leadership moves, history is compacted. */
final class ClusterFaults {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int RETRY_MILLIS = 100;
    /** Time for watches that record the history, before it is compacted. */
    private static final int HEARD_MILLIS = 1_000;

    private static final int BETWEEN_MOVES_MILLIS = 1_200;

    private static final Duration REFUSAL = Duration.ofSeconds(30);
    private static final String ARRIVED_DAMAGED = "arrived damaged";
    private static final String CHANGING = "lockstep_members_changing";
    /** The file that names the state which a member uses. */
    private static final String LIVE_STATE = "/state/CURRENT";

    private ClusterFaults() {}

    interface Attempt {
        /** True once it has worked. */
        boolean run() throws IOException;
    }

    /** Repeats the request: a cluster that has just lost a member rejects many for a moment. */
    static String within(Duration patience, String otherwise, Attempt attempt) {
        long deadline = System.nanoTime() + patience.toNanos();
        String why = "";
        while (System.nanoTime() - deadline < 0) {
            try {
                if (attempt.run()) {
                    return "";
                }
            } catch (StatusRuntimeException | ClientException | IOException e) {
                why = ": " + e.getMessage();
            }
            Pause.millis(RETRY_MILLIS);
        }
        return otherwise + why;
    }

    /** Asks the node {@code other} whether {@code node} is in the list of members. */
    private static boolean isMember(Cluster cluster, int other, int node) {
        return cluster
                .operator(other)
                .ask(client -> client.cluster().members(Consistency.linearizable()))
                .getMembersList()
                .stream()
                .anyMatch(member -> member.getPeerURLsList().equals(List.of(cluster.peerUrl(node))));
    }

    /** Removes a dead node from the cluster. It joins again without its data, as a new member. */
    static Fault replaceDead(Cluster cluster, List<Integer> nodes) {
        return leave(cluster, nodes.get(0), true);
    }

    /** The same with a node that runs: it has to notice, and end its process. */
    static Fault removeAlive(Cluster cluster, List<Integer> nodes) {
        return leave(cluster, nodes.get(0), false);
    }

    /** Removes a node, and splits the rest, an even number, into halves: neither is a majority. */
    static Fault halves(Cluster cluster, List<Integer> all) {
        Fault gone = replaceDead(cluster, all);
        List<Integer> rest = all.subList(1, all.size());
        Fault apart = NetworkFaults.apart(cluster, rest.subList(0, rest.size() / 2));
        return Fault.of(() -> gone.begin() + apart.begin(), () -> apart.end() + gone.end());
    }

    static String awaitEnd(Cluster cluster, int node) throws IOException {
        return within(PATIENCE, "n" + node + " runs on though removed", () -> !cluster.isAlive(node));
    }

    private static Fault leave(Cluster cluster, int node, boolean dead) {
        return Fault.of(
                () -> {
                    long member = member(cluster, node);
                    String problems = dead ? cluster.kill(List.of(node)) : "";
                    cluster.excuse(List.of(node));
                    return problems + remove(cluster, neighbour(cluster, node), node, member) + awaitEnd(cluster, node);
                },
                () -> comeBack(cluster, neighbour(cluster, node), node));
    }

    /** The id of a node that runs; on a busy machine it may not answer at once. */
    static long member(Cluster cluster, int node) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Optional<NodeStatus> status = cluster.health().status(node);
        while (status.isEmpty() && System.nanoTime() - deadline < 0) {
            Pause.millis(RETRY_MILLIS);
            status = cluster.health().status(node);
        }
        return status.map(NodeStatus::member)
                .orElseThrow(() -> new IllegalStateException("n" + node + " does not say who it is"));
    }

    /** The next node that knows a leader: several may be down, or have none. */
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

    /** @param other the node that is asked */
    static String remove(Cluster cluster, int other, int node, long member) throws IOException {
        cluster.leaves(node, System.nanoTime());
        return within(PATIENCE, "n" + node + " was not removed", () -> {
            if (isMember(cluster, other, node)) {
                cluster.operator(other).ask(client -> client.cluster().remove(member));
            }
            return true;
        });
    }

    /**
     * A node that was removed joins without its data, and has a vote in the end.
     *
     * @param other the node that is asked
     */
    static String comeBack(Cluster cluster, int other, int node) throws IOException {
        String problems = within(PATIENCE, "n" + node + " was not added", () -> {
            if (!isMember(cluster, other, node)) {
                cluster.operator(other).ask(client -> client.cluster().add(List.of(cluster.peerUrl(node)), false));
            }
            return true;
        });
        cluster.join(node);
        return problems + awaitLeader(cluster, node) + awaitVotes(cluster);
    }

    static String awaitLeader(Cluster cluster, int node) {
        return within(
                Nemesis.RECOVERY,
                "n" + node + " does not get going",
                () -> cluster.health()
                        .status(node)
                        .filter(NodeStatus::knowsLeader)
                        .isPresent());
    }

    /** Waits until every member that is to vote does; etcd has no such metric, and gives the vote at once. */
    static String awaitVotes(Cluster cluster) {
        return within(Nemesis.RECOVERY, "a new member has no vote", () -> {
            Optional<Integer> leader = cluster.health().leader();
            return leader.isPresent() && metric(cluster, leader.get(), CHANGING) == 0;
        });
    }

    /** 0 if there is none of this name. */
    private static double metric(Cluster cluster, int node, String name) throws IOException {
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
            public String begin() throws IOException {
                int leader = Aim.leader(cluster);
                int next = 1 + leader % cluster.size();
                long member = member(cluster, next);
                return within(PATIENCE, "n" + next + " does not lead", () -> {
                    if (cluster.health().leader().equals(Optional.of(next))) {
                        return true;
                    }
                    cluster.operator(Aim.leader(cluster))
                            .ask(client -> client.maintenance()
                                    .moveLeader(client.endpoints().get(0), member));
                    return false;
                });
            }

            @Override
            public String last(long millis) throws IOException {
                StringBuilder problems = new StringBuilder();
                long endNanos = System.nanoTime() + millis * 1_000_000;
                while (System.nanoTime() - endNanos < 0) {
                    Pause.millis(BETWEEN_MOVES_MILLIS);
                    problems.append(begin());
                }
                return problems.toString();
            }

            @Override
            public String end() {
                return "";
            }
        };
    }

    /** Compacts the history up to now, once the watches that record it can have received it. */
    static Fault compact(Cluster cluster, List<Integer> nodes) {
        return Fault.of(
                () -> {
                    List<Long> revisions = new ArrayList<>();
                    String silent = within(PATIENCE, "not every node has something to forget", () -> {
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
                    Pause.millis(HEARD_MILLIS);
                    int leader = Aim.leader(cluster);
                    long revision = lastDeletion(cluster, leader, Collections.min(revisions));
                    cluster.compact(leader, revision);
                    boolean gone = isCompacted(cluster.operator(leader), revision - 1);
                    return gone ? "" : "revision " + (revision - 1) + " can still be read";
                },
                () -> "");
    }

    private static boolean isCompacted(Operator operator, long revision) {
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRevision(revision)
                .build();
        try {
            operator.ask(client -> client.raw().range(read));
            return false;
        } catch (ClientException e) {
            if (e.code() == Status.Code.OUT_OF_RANGE) {
                return true;
            }
            throw e;
        }
    }

    /** History is compacted up to a deletion, since servers have lost deletions exactly there. */
    private static long lastDeletion(Cluster cluster, int node, long revision) {
        try (NodeClient client = NodeClient.of(cluster, node)) {
            return client.lastDeletion(revision);
        }
    }

    /** Partitions a follower until the others have truncated the entries that it needs: it then gets a snapshot. */
    static Fault away(Cluster cluster, List<Integer> nodes) {
        return new Away(cluster, nodes);
    }

    /** The same, and its process dies at the moment when the snapshot becomes its state. */
    static FaultKind.Maker crashAtInstall(Syncs.Point point) {
        return (cluster, nodes) -> new Away(cluster, nodes) {
            @Override
            String comeBack(Fault apart) throws IOException {
                cluster.excuse(nodes);
                nodes.forEach(node -> cluster.equipment().syncs().crash(cluster.name(node), point, LIVE_STATE));
                return apart.end()
                        + ProcessFaults.awaitCrash(cluster, nodes, point)
                        + ProcessFaults.restoreSyncs(cluster, nodes)
                        + cluster.start(nodes);
            }
        };
    }

    /** The same with a damaged snapshot. The follower has to reject it, and then gets an intact one. */
    static FaultKind.Maker awayWithSnapshot(FileDamage.Way way) {
        return (cluster, nodes) -> new Away(cluster, nodes) {
            @Override
            String comeBack(Fault apart) throws IOException {
                int node = nodes.get(0);
                List<Integer> others =
                        cluster.nodes().stream().filter(other -> other != node).toList();
                SnapshotDamage damage = new SnapshotDamage(cluster, others, way);
                long refusedBefore = timesPrinted(cluster, node, ARRIVED_DAMAGED);
                String problems;
                try {
                    damage.inflict();
                } finally {
                    problems = apart.end();
                }
                try {
                    problems += within(REFUSAL, "n" + node + " took a damaged snapshot, or was sent none", () -> {
                        damage.inflict();
                        return timesPrinted(cluster, node, ARRIVED_DAMAGED) > refusedBefore;
                    });
                } finally {
                    damage.mend();
                }
                return problems + awaitInstalled();
            }
        };
    }

    /** By all of its processes. */
    private static long timesPrinted(Cluster cluster, int node, String text) throws IOException {
        try (Stream<String> lines = Files.lines(cluster.log(node), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }

    private static class Away implements Fault {
        /** Some workloads write little. */
        private static final Duration PATIENCE = Duration.ofSeconds(90);

        private final Cluster cluster;
        private final int node;
        private final Fault apart;
        private final ServerKind.Snapshots snapshots;
        private double installedBefore;

        Away(Cluster cluster, List<Integer> nodes) {
            this.cluster = cluster;
            this.node = nodes.get(0);
            this.apart = NetworkFaults.apart(cluster, nodes);
            this.snapshots = cluster.kind().snapshots();
        }

        @Override
        public final String begin() throws IOException {
            installedBefore = metric(cluster, node, snapshots.installed());
            return apart.begin();
        }

        /** Waits until the others have written so much that they must have truncated their logs. */
        @Override
        public final String last(long millis) throws IOException {
            long behind =
                    cluster.health().status(node).map(NodeStatus::revision).orElse(0L);
            Pause.millis(millis);
            return within(
                    PATIENCE,
                    "too little was written for a snapshot",
                    () -> cluster.health()
                            .leader()
                            .flatMap(cluster.health()::status)
                            .filter(status -> status.revision() >= behind + snapshots.revisions())
                            .isPresent());
        }

        @Override
        public final String end() throws IOException {
            return comeBack(apart);
        }

        /** Ends the partition, and waits for the snapshot, which this fault is about. */
        String comeBack(Fault apart) throws IOException {
            return apart.end() + awaitInstalled();
        }

        final String awaitInstalled() throws IOException {
            return within(
                    PATIENCE,
                    "n" + node + " came back without a snapshot",
                    () -> metric(cluster, node, snapshots.installed()) > installedBefore);
        }
    }
}
