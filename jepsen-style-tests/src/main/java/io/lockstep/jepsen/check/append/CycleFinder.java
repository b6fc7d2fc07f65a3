package io.lockstep.jepsen.check.append;

import io.lockstep.jepsen.check.append.DependencyGraph.Edge;
import io.lockstep.jepsen.check.append.DependencyGraph.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds cycles of dependencies and names their anomalies.
 *
 * <p>Tarjan's algorithm for strongly connected components decides in linear time whether there is a cycle. To name it,
 * a breadth-first search walks from each transaction of a component back to itself, and tracks the kinds of edges that
 * it takes. That search has a time limit, but always reports at least one cycle.
 *
 * <p>The names are Adya's, as Elle uses them. G0 has only write-write edges, and G1c also write-read edges. G-single
 * has one anti-dependency, G-nonadjacent several that are not adjacent, and G2 adjacent ones. The suffix "-realtime"
 * means that the cycle includes a real-time edge.
 */
final class CycleFinder {
    private static final long NAMING_NANOS = 3_000_000_000L;

    private final DependencyGraph graph;
    private final Map<String, List<Edge>> byName = new TreeMap<>();

    private CycleFinder(DependencyGraph graph) {
        this.graph = graph;
    }

    /** Returns the shortest cycle that was found for each anomaly, by the anomaly's name. */
    static Map<String, List<Edge>> find(DependencyGraph graph) {
        CycleFinder cycleFinder = new CycleFinder(graph);
        long deadlineNanos = System.nanoTime() + NAMING_NANOS;
        for (Set<Integer> component : cycleFinder.components()) {
            for (int start : component) {
                if (System.nanoTime() - deadlineNanos < 0 || cycleFinder.byName.isEmpty()) {
                    cycleFinder.walk(start, component);
                }
            }
        }
        return cycleFinder.byName;
    }

    /** The strongly connected components with more than one node. */
    private List<Set<Integer>> components() {
        int size = graph.size();
        int[] found = new int[size]; // the order of discovery, from 1; 0 if not visited yet
        int[] lowest = new int[size];
        boolean[] open = new boolean[size];
        int[] nextEdge = new int[size];
        Deque<Integer> path = new ArrayDeque<>();
        Deque<Integer> pending = new ArrayDeque<>();
        List<Set<Integer>> components = new ArrayList<>();
        int clock = 0;
        for (int root = 0; root < size; root++) {
            if (found[root] != 0) {
                continue;
            }
            path.push(root);
            while (!path.isEmpty()) {
                int node = path.element();
                if (found[node] == 0) {
                    found[node] = lowest[node] = ++clock;
                    open[node] = true;
                    pending.push(node);
                }
                if (nextEdge[node] < graph.from(node).size()) {
                    int target = graph.from(node).get(nextEdge[node]++).to();
                    if (found[target] == 0) {
                        path.push(target);
                    } else if (open[target]) {
                        lowest[node] = Math.min(lowest[node], found[target]);
                    }
                    continue;
                }
                path.pop();
                if (!path.isEmpty()) {
                    lowest[path.element()] = Math.min(lowest[path.element()], lowest[node]);
                }
                if (lowest[node] == found[node]) {
                    Set<Integer> component = new HashSet<>();
                    int member;
                    do {
                        member = pending.pop();
                        open[member] = false;
                        component.add(member);
                    } while (member != node);
                    if (component.size() > 1) {
                        components.add(component);
                    }
                }
            }
        }
        return components;
    }

    /** The kinds of edges that a walk has taken so far, which determine the name of the anomaly. */
    private record Taken(
            int antiDependencies, boolean adjacent, boolean first, boolean last, boolean read, boolean time) {
        static final Taken NOTHING = new Taken(0, false, false, false, false, false);

        Taken with(Kind kind, boolean isFirst) {
            boolean anti = kind == Kind.RW;
            return new Taken(
                    Math.min(2, antiDependencies + (anti ? 1 : 0)),
                    adjacent || (anti && last),
                    isFirst ? anti : first,
                    anti,
                    read || kind == Kind.WR,
                    time || kind == Kind.REAL_TIME);
        }

        String name() {
            String name = switch (antiDependencies) {
                case 0 -> read ? "G1c" : "G0";
                case 1 -> "G-single-item";
                default -> adjacent || (first && last) ? "G2-item" : "G-nonadjacent-item";
            };
            return name + (time ? "-realtime" : "");
        }
    }

    private record Place(int node, Taken taken) {}

    private record Step(Place before, Edge edge) {}

    /**
     * Searches breadth first over pairs of node and edge kinds, so the first cycle for each anomaly is its shortest.
     */
    private void walk(int start, Set<Integer> component) {
        Place origin = new Place(start, Taken.NOTHING);
        Map<Place, Step> reached = new HashMap<>();
        Deque<Place> queue = new ArrayDeque<>(List.of(origin));
        while (!queue.isEmpty()) {
            Place place = queue.remove();
            for (Edge edge : graph.from(place.node())) {
                Place next = new Place(edge.to(), place.taken().with(edge.kind(), place == origin));
                if (!component.contains(edge.to()) || reached.putIfAbsent(next, new Step(place, edge)) != null) {
                    continue;
                }
                if (edge.to() == start) {
                    keepShortest(next.taken().name(), wayTo(next, origin, reached));
                } else {
                    queue.add(next);
                }
            }
        }
    }

    private static List<Edge> wayTo(Place end, Place origin, Map<Place, Step> reached) {
        Deque<Edge> way = new ArrayDeque<>();
        Place place = end;
        while (place != origin) {
            Step step = Objects.requireNonNull(reached.get(place));
            way.addFirst(step.edge());
            place = step.before();
        }
        return new ArrayList<>(way);
    }

    /**
     * Keeps a cycle if it is the shortest for its name. A walk that visits a transaction twice is two cycles, and is
     * ignored.
     */
    private void keepShortest(String name, List<Edge> way) {
        int[] met = way.stream().mapToInt(Edge::to).distinct().toArray();
        if (met.length == way.size()) {
            byName.merge(name, way, (one, other) -> one.size() <= other.size() ? one : other);
        }
    }
}
