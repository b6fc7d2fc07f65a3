package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeBackup;
import io.lockstep.harness.cluster.SharingSitePair;
import io.lockstep.harness.process.ProblemList;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** An operator's emergency actions on one cluster. Each action uses the newest data, so none may lose a write. */
final class OperatorFaults {
    /** The flags of a node that starts for the first time. */
    static final Map<String, String> AS_NEW = Map.of("--initial-cluster-state", "new");

    private OperatorFaults() {}

    /**
     * All members die. The cluster is restored from the data directory with the highest revision. If it shares prefixes,
     * the operator then turns its links on.
     */
    static Fault restored(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cluster.kill(nodes), () -> {
            ProblemList problems = restore(cluster, NodeBackup.newestOfStopped(cluster), List.of());
            return cluster.shares()
                    ? problems.and(
                            SharingSitePair.heal(SharingSitePair.of(cluster).first(), Nemesis.RECOVERY))
                    : problems;
        });
    }

    /**
     * Restores and starts a cluster that is down.
     *
     * @param source the client URLs of the site to follow, if any
     */
    static ProblemList restore(Cluster cluster, NodeBackup backup, List<String> source) throws IOException {
        backup.restore(cluster, source);
        return cluster.start(cluster.nodes()).and(cluster.health().awaitReady(Nemesis.RECOVERY));
    }

    /**
     * All members of the standby die. The one with the highest revision continues alone, and the others join it without
     * their data. A leading site would skip revisions and compact its history, which the checkers could not follow.
     */
    static Fault standbyForced(Cluster sites, List<Integer> unused) {
        Cluster cluster = sites.standby().cluster();
        List<Integer> nodes = cluster.nodes();
        return Fault.of(() -> cluster.kill(nodes), () -> {
            int survivor = NodeBackup.newestOfStopped(cluster).node();
            List<Integer> alone = List.of(survivor);
            cluster.start(survivor, Map.of("--force-new-cluster", "true"));
            ProblemList problems = ClusterFaults.awaitLeader(cluster, survivor);
            // Restart the node without --force-new-cluster. Otherwise that flag would have no effect the next time.
            problems = problems.and(cluster.stop(alone))
                    .and(cluster.start(alone))
                    .and(ClusterFaults.awaitLeader(cluster, survivor));
            for (int node : nodes) {
                if (node != survivor) {
                    problems = problems.and(ClusterFaults.rejoin(cluster, survivor, node));
                }
            }
            return problems;
        });
    }

    /**
     * Members lose their disks and start again at once. With {@code --replace-lost-members} they rejoin as new members.
     */
    static Fault wiped(Cluster cluster, List<Integer> nodes) {
        Map<Integer, Long> members = members(cluster, nodes);
        return Fault.of(
                () -> {
                    ProblemList problems = cluster.kill(nodes);
                    for (int node : nodes) {
                        cluster.wipe(node);
                        cluster.start(node, AS_NEW);
                        cluster.recordRemoval(
                                node, System.nanoTime()); // the node is not a member yet, so no write waits for it
                    }
                    return problems;
                },
                () -> {
                    ProblemList ready = cluster.health().awaitReady(Nemesis.RECOVERY);
                    members(cluster, nodes).forEach((node, member) -> {
                        cluster.recordJoin(node);
                        if (member.equals(members.get(node))) {
                            cluster.recordViolation("n" + node + " came back without its data as the same member");
                        }
                    });
                    return ready.and(ClusterFaults.awaitVotes(cluster));
                });
    }

    private static Map<Integer, Long> members(Cluster cluster, List<Integer> nodes) {
        Map<Integer, Long> members = new HashMap<>();
        nodes.forEach(node -> members.put(node, ClusterFaults.member(cluster, node)));
        return members;
    }

    /**
     * Members restart with other values for the settings that only matter at the first start, and later with the usual
     * values.
     */
    static Fault changedSettings(Cluster cluster, List<Integer> nodes, int pick) {
        Map<Integer, Long> members = members(cluster, nodes);
        SplittableRandom random = new SplittableRandom(pick);
        Map<Integer, Map<String, String>> changes = new TreeMap<>();
        nodes.forEach(node -> changes.put(node, someChanges(cluster, node, random)));
        return new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                ProblemList problems = cluster.stop(nodes);
                for (int node : nodes) {
                    cluster.start(node, changes.getOrDefault(node, Map.of()));
                }
                return problems;
            }

            @Override
            public ProblemList end() throws IOException {
                ProblemList outage = cluster.health().awaitWrites(Nemesis.RECOVERY);
                if (!outage.isEmpty()) {
                    cluster.recordViolation("with the settings " + changes + ": " + outage.describe());
                } else if (!members(cluster, nodes).equals(members)) {
                    cluster.recordViolation("with the settings " + changes + " a node became another member");
                }
                return cluster.stop(nodes).and(cluster.start(nodes));
            }

            @Override
            public String detail() {
                return ", "
                        + changes.values().stream()
                                .map(flags -> String.join(" ", flags.keySet()))
                                .collect(Collectors.joining(", "));
            }
        };
    }

    /** Picks at least one setting to change. */
    private static Map<String, String> someChanges(Cluster cluster, int node, SplittableRandom random) {
        List<Map.Entry<String, String>> all = List.of(
                Map.entry("--name", "renamed-" + node),
                Map.entry("--initial-cluster", cluster.name(node) + "=" + cluster.peerUrl(node)),
                Map.entry("--initial-cluster-token", "changed-" + node),
                Map.entry("--initial-cluster-state", random.nextBoolean() ? "existing" : "new"));
        int chosen = random.nextInt(1, 1 << all.size());
        Map<String, String> changes = new TreeMap<>();
        for (int bit = 0; bit < all.size(); bit++) {
            if ((chosen >> bit & 1) == 1) {
                changes.put(all.get(bit).getKey(), all.get(bit).getValue());
            }
        }
        return changes;
    }
}
