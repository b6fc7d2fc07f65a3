package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.network.Links;
import io.lockstep.harness.process.Pause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Packets between nodes are lost by direction, or come late, twice, out of order or damaged. Clients reach every node. */
final class NetworkFaults {
    private static final int FLAP_MILLIS = 400;

    private NetworkFaults() {}

    /** These nodes hear nothing of the others, and the others nothing of them. */
    static Fault apart(Cluster cluster, List<Integer> nodes) {
        return cut(cluster, (from, to) -> nodes.contains(from) != nodes.contains(to));
    }

    /** They hear nothing. */
    static Fault deaf(Cluster cluster, List<Integer> nodes) {
        return cut(cluster, (from, to) -> !nodes.contains(from) && nodes.contains(to));
    }

    /** They are not heard. */
    static Fault mute(Cluster cluster, List<Integer> nodes) {
        return cut(cluster, (from, to) -> nodes.contains(from) && !nodes.contains(to));
    }

    /** The last one hears everybody, and the halves on either side of it only themselves and it. */
    static Fault bridge(Cluster cluster, List<Integer> all) {
        int half = (all.size() - 1) / 2;
        int middle = all.get(all.size() - 1);
        List<Integer> side = all.subList(0, half);
        return cut(cluster, (from, to) -> from != middle && to != middle && side.contains(from) != side.contains(to));
    }

    /** Each hears its neighbours on a ring: every node sees a majority, and no two see the same one. */
    static Fault ring(Cluster cluster, List<Integer> all) {
        return cut(cluster, (from, to) -> {
            int way = Math.abs(all.indexOf(from) - all.indexOf(to));
            return Math.min(way, all.size() - way) > 1;
        });
    }

    private static Fault cut(Cluster cluster, BiPredicate<Integer, Integer> isCut) {
        List<int[]> directions = new ArrayList<>();
        for (int from : cluster.nodes()) {
            for (int to : cluster.nodes()) {
                if (from != to && isCut.test(from, to)) {
                    directions.add(new int[] {from, to});
                }
            }
        }
        return Fault.of(() -> cluster.cut(directions), cluster::healNetwork);
    }

    /** Their links go down and up again, faster than an election. */
    static Fault flap(Cluster cluster, List<Integer> nodes) {
        Fault apart = apart(cluster, nodes);
        return new Fault() {
            @Override
            public String begin() throws IOException {
                return apart.begin();
            }

            @Override
            public String last(long millis) throws IOException {
                StringBuilder problems = new StringBuilder();
                long endNanos = System.nanoTime() + millis * 1_000_000;
                while (System.nanoTime() - endNanos < 0) {
                    Pause.millis(FLAP_MILLIS);
                    problems.append(apart.end());
                    Pause.millis(FLAP_MILLIS);
                    problems.append(apart.begin());
                }
                return problems.toString();
            }

            @Override
            public String end() throws IOException {
                return apart.end();
            }
        };
    }

    static FaultKind.Maker trouble(Links.Trouble trouble) {
        return (cluster, nodes) -> new Fault() {
            @Override
            public String begin() throws IOException {
                StringBuilder problems = new StringBuilder();
                for (int node : nodes) {
                    problems.append(cluster.equipment().links().trouble(node, trouble));
                }
                return problems.toString();
            }

            @Override
            public String end() throws IOException {
                for (int node : nodes) {
                    cluster.equipment().links().restore(node);
                }
                return "";
            }
        };
    }
}
