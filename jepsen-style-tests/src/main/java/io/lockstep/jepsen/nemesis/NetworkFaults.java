package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.network.PacketFaultInjector;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Faults of the network between nodes: partitions, resets, and packets that are delayed, lost, duplicated, reordered or
 * corrupted. Clients always reach every node.
 */
final class NetworkFaults {
    private static final int FLAP_MILLIS = 400;

    private NetworkFaults() {}

    /** Partitions these nodes from the others, in both directions. */
    static Fault partition(Cluster cluster, List<Integer> nodes) {
        return cut(cluster, (from, to) -> nodes.contains(from) != nodes.contains(to));
    }

    /** Drops the packets that these nodes receive from the others. */
    static Fault dropInbound(Cluster cluster, List<Integer> nodes) {
        return cut(cluster, (from, to) -> !nodes.contains(from) && nodes.contains(to));
    }

    /** Drops the packets that these nodes send to the others. */
    static Fault dropOutbound(Cluster cluster, List<Integer> nodes) {
        return cut(cluster, (from, to) -> nodes.contains(from) && !nodes.contains(to));
    }

    /** Splits the nodes into two halves that can't reach each other. Only the last node reaches both halves. */
    static Fault bridge(Cluster cluster, List<Integer> all) {
        int half = (all.size() - 1) / 2;
        int middle = all.get(all.size() - 1);
        List<Integer> side = all.subList(0, half);
        return cut(cluster, (from, to) -> from != middle && to != middle && side.contains(from) != side.contains(to));
    }

    /** Lets each node reach only its neighbours on a ring. Every node sees a majority, and no two see the same one. */
    static Fault ring(Cluster cluster, List<Integer> all) {
        return cut(cluster, (from, to) -> {
            int way = Math.abs(all.indexOf(from) - all.indexOf(to));
            return Math.min(way, all.size() - way) > 1;
        });
    }

    private static Fault cut(Cluster cluster, BiPredicate<Integer, Integer> isCut) {
        return Fault.of(() -> cluster.cut(isCut), cluster::healNetwork);
    }

    /** Takes these nodes' links down and up repeatedly, faster than the election timeout. */
    static Fault flap(Cluster cluster, List<Integer> nodes) {
        Fault apart = partition(cluster, nodes);
        return new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                return apart.begin();
            }

            @Override
            public ProblemList sustain(long millis) throws IOException {
                ProblemList problems = ProblemList.NONE;
                long endNanos = System.nanoTime() + millis * 1_000_000;
                while (System.nanoTime() - endNanos < 0) {
                    Wait.millis(FLAP_MILLIS);
                    problems = problems.and(apart.end());
                    Wait.millis(FLAP_MILLIS);
                    problems = problems.and(apart.begin());
                }
                return problems;
            }

            @Override
            public ProblemList end() throws IOException {
                return apart.end();
            }
        };
    }

    /** Resets these nodes' connections once. They may reconnect at once. */
    static Fault reset(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cluster.resetConnections(nodes), () -> ProblemList.NONE);
    }

    /** Resets these nodes' connections, and refuses new ones. */
    static Fault refuse(Cluster cluster, List<Integer> nodes) {
        return Fault.of(() -> cluster.refuseConnections(nodes), () -> cluster.acceptConnections(nodes));
    }

    static FaultKind.Factory packets(PacketFaultInjector.PacketFault fault) {
        return (cluster, nodes) -> new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                return ProblemList.ofEach(
                        nodes, node -> cluster.injectors().packetFaults().inject(node, fault));
            }

            @Override
            public ProblemList end() throws IOException {
                for (int node : nodes) {
                    cluster.injectors().packetFaults().restore(node);
                }
                return ProblemList.NONE;
            }
        };
    }
}
