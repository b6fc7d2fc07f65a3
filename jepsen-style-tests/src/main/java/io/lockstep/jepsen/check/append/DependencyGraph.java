package io.lockstep.jepsen.check.append;

import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The dependency graph. Its nodes are the transactions that took effect, and an edge means "must come before". */
final class DependencyGraph {
    /** The reason why the first transaction of an edge must come before the second. */
    enum Kind {
        /** The second transaction appended after the first one. */
        WW,
        /** The second transaction read what the first one appended. */
        WR,
        /** The first transaction read a list before the second one appended to it. */
        RW,
        /** The first transaction ended before the second one began. */
        REAL_TIME
    }

    /** @param words the explanation that the report prints between the two transactions */
    record Edge(int from, int to, Kind kind, Supplier<String> words) {}

    private final List<Transaction> nodes;
    private final Map<Transaction, Integer> numbers = new IdentityHashMap<>();
    private final List<List<Edge>> edges = new ArrayList<>();

    DependencyGraph(List<Transaction> nodes) {
        this.nodes = List.copyOf(nodes);
        for (Transaction node : nodes) {
            numbers.put(node, edges.size());
            edges.add(new ArrayList<>());
        }
    }

    int size() {
        return nodes.size();
    }

    Transaction node(int number) {
        return nodes.get(number);
    }

    List<Edge> from(int number) {
        return edges.get(number);
    }

    /** Adds an edge, unless one of the transactions did not take effect or both are the same. */
    void add(@Nullable Transaction from, @Nullable Transaction to, Kind kind, Supplier<String> words) {
        Integer source = from == null ? null : numbers.get(from);
        Integer target = to == null ? null : numbers.get(to);
        if (source != null && target != null && !source.equals(target)) {
            edges.get(source).add(new Edge(source, target, kind, words));
        }
    }

    private record Moment(long nanos, int node, boolean isReturn) {}

    /**
     * Adds the real-time edges, without those that follow by transitivity. A transaction gets an edge from each
     * transaction that ended before it began, unless a third transaction ran entirely between the two.
     */
    void addRealTime() {
        List<Moment> moments = new ArrayList<>();
        for (int node = 0; node < nodes.size(); node++) {
            Transaction transaction = nodes.get(node);
            moments.add(new Moment(transaction.invokedNanos(), node, false));
            if (transaction.outcome() == Outcome.OK) {
                moments.add(new Moment(transaction.returnedNanos(), node, true));
            }
        }
        // At equal times, sort beginnings before ends, so that such transactions count as concurrent.
        moments.sort(Comparator.comparingLong(Moment::nanos).thenComparing(Moment::isReturn));
        List<Integer> latest = new ArrayList<>();
        for (Moment moment : moments) {
            Transaction now = nodes.get(moment.node());
            if (moment.isReturn()) {
                latest.removeIf(earlier -> nodes.get(earlier).returnedNanos() < now.invokedNanos());
                latest.add(moment.node());
            } else {
                latest.forEach(earlier -> add(
                        nodes.get(earlier),
                        now,
                        Kind.REAL_TIME,
                        () -> String.format(
                                "had ended %.3f ms before the beginning of",
                                (now.invokedNanos() - nodes.get(earlier).returnedNanos()) / 1e6)));
            }
        }
    }
}
