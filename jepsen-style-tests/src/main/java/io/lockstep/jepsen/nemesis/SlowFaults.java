package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.network.PeerTraffic;
import io.lockstep.harness.network.PeerTraffic.Connection;
import io.lockstep.harness.network.SlowLinkInjector;
import io.lockstep.harness.network.SlowLinkInjector.Shape;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A member's links are far or thin, or they drop one connection or all large packets. */
final class SlowFaults {
    private static final Shape FAR = Shape.far(Duration.ofMillis(150));
    private static final Shape THIN = new Shape(Duration.ofMillis(20), 10_000_000);

    /** A thin link needs 20 s for this backlog, which is longer than the usual timeouts between members. */
    private static final int BACKLOG_ENTRIES = 96;

    private static final int BACKLOG_ENTRY_BYTES = 256 << 10;
    private static final int MTU_BYTES = 1_400;
    private static final Duration CATCH_UP = Duration.ofSeconds(40);
    private static final Duration CONNECTION_IN_USE = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 500;

    private SlowFaults() {}

    /** Kills the leader or cuts it off, as soon as a slow fault is in effect. */
    static FaultKind.RandomizedFactory withLeaderLoss(FaultKind.Factory slow) {
        return (cluster, nodes, pick) -> withLeaderLoss(cluster, slow.on(cluster, nodes), pick);
    }

    private static Fault withLeaderLoss(Cluster cluster, Fault slow, int pick) {
        // The lowest bits have chosen the follower.
        FaultKind loss = pick / 4 % 2 == 0 ? FaultKind.PARTITION_LEADER : FaultKind.KILL_LEADER;
        return new CombinedFault(slow, loss.on(cluster, pick), loss.label());
    }

    static Fault far(Cluster cluster, List<Integer> nodes) {
        return shaped(cluster, nodes.get(0), FAR);
    }

    private static Fault shaped(Cluster cluster, int node, Shape shape) {
        SlowLinkInjector links = cluster.injectors().slowLinks();
        return Fault.of(
                () -> ProblemList.ofEach(others(cluster, node), other -> {
                    links.shape(node, other, shape);
                    return links.verify(node, other, shape);
                }),
                links::restore);
    }

    /** The clients write too little to fill a thin link, so the follower first misses a backlog of large entries. */
    static Fault thin(Cluster cluster, List<Integer> nodes) {
        int node = nodes.get(0);
        Fault links = shaped(cluster, node, THIN);
        return new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                return links.begin()
                        .and(cluster.isolate(node))
                        .and(writeBacklog(cluster))
                        .and(cluster.healNetwork());
            }

            // A leader that keeps sending the same entries gets enough time to exceed the bound on bytes.
            @Override
            public ProblemList sustain(long millis) {
                Wait.millis(millis);
                cluster.health().awaitReads(CATCH_UP);
                return ProblemList.NONE;
            }

            @Override
            public ProblemList end() throws IOException {
                return links.end();
            }
        };
    }

    private static ProblemList writeBacklog(Cluster cluster) {
        long deadline = System.nanoTime() + Nemesis.RECOVERY.toNanos();
        int written = 0;
        while (written < BACKLOG_ENTRIES && System.nanoTime() - deadline < 0) {
            int missing = BACKLOG_ENTRIES - written;
            written += cluster.health()
                    .leader()
                    .map(leader -> cluster.health().padLog(leader, missing, BACKLOG_ENTRY_BYTES))
                    .orElse(0);
            Wait.millis(POLL_MILLIS);
        }
        return ProblemList.unless(
                written == BACKLOG_ENTRIES,
                "the leader accepted only " + written + " of " + BACKLOG_ENTRIES + " large entries");
    }

    /** Heartbeats and the clients' small entries would pass, so the fault writes a large entry that blocks the log. */
    static Fault wrongMtu(Cluster cluster, List<Integer> nodes) {
        PeerTraffic traffic = cluster.injectors().traffic();
        return Fault.of(
                () -> {
                    traffic.dropLargerThan(nodes.get(0), MTU_BYTES);
                    cluster.health().padLog(nodes.get(0), 1, 3 * MTU_BYTES);
                    return ProblemList.NONE;
                },
                traffic::restore);
    }

    /** Drops one connection between a follower and the leader. */
    static Fault dropped(Cluster cluster, List<Integer> nodes, int pick) {
        return dropOne(cluster, nodes.get(0), List.of(FaultTarget.leader(cluster)), pick);
    }

    /** Drops one connection between two followers, which then need each other to replace the leader. */
    static Fault droppedWithLeaderLoss(Cluster cluster, List<Integer> nodes, int pick) {
        List<Integer> followers = others(cluster, FaultTarget.leader(cluster));
        return withLeaderLoss(cluster, dropOne(cluster, nodes.get(0), followers, pick), pick);
    }

    private static Fault dropOne(Cluster cluster, int node, List<Integer> peers, int pick) {
        PeerTraffic traffic = cluster.injectors().traffic();
        return Fault.of(
                () -> {
                    List<Connection> used = connectionsInUse(traffic, node, peers);
                    if (used.isEmpty()) {
                        return ProblemList.of("n" + node + " uses no connection with " + Nemesis.names(peers));
                    }
                    traffic.drop(used.get(pick / 8 % used.size()));
                    return ProblemList.NONE;
                },
                traffic::restore);
    }

    /** Waits until some connections' byte counts change. Dropping an idle one would have no effect. */
    private static List<Connection> connectionsInUse(PeerTraffic traffic, int node, List<Integer> peers) {
        List<Connection> before = connections(traffic, node, peers).toList();
        Wait.millis(POLL_MILLIS);
        return Wait.poll(
                CONNECTION_IN_USE,
                POLL_MILLIS,
                () -> connections(traffic, node, peers)
                        .filter(now -> !before.contains(now))
                        .toList(),
                used -> !used.isEmpty());
    }

    private static Stream<Connection> connections(PeerTraffic traffic, int node, List<Integer> peers) {
        return peers.stream()
                .flatMap(peer -> Stream.concat(
                        traffic.connections(node, peer).stream(), traffic.connections(peer, node).stream()));
    }

    static List<Integer> others(Cluster cluster, int node) {
        return cluster.nodes().stream().filter(other -> other != node).toList();
    }
}
