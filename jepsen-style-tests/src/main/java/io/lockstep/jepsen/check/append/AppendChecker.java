package io.lockstep.jepsen.check.append;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that transactions on lists are strictly serializable, without using revisions.
 *
 * <p>A list shows its own history. Each element is appended once, so a read shows which appends came before it, and the
 * longest read shows their order. That gives the dependencies between transactions. Together with the real-time order,
 * they allow a serial order exactly if they have no cycle. No search is needed, so the check takes linear time.
 *
 * <p>Sources: Adya, "Weak consistency"; Kingsbury and Alvaro, "Elle: inferring isolation anomalies from experimental
 * observations".
 */
public final class AppendChecker {
    private static final String NAME = "transactions";

    private final ViolationCollector violations = new ViolationCollector();
    private final Map<String, ListVersionOrder> lists = new TreeMap<>();

    private AppendChecker() {}

    /** Checks the transactions. Each reported problem begins with the name of its anomaly and a colon. */
    public static CheckResult check(List<Transaction> transactions) {
        return new AppendChecker().run(transactions);
    }

    private CheckResult run(List<Transaction> transactions) {
        transactions.forEach(this::noteAppends);
        Set<Transaction> happened = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Transaction transaction : transactions) {
            if (transaction.outcome() == Outcome.OK) {
                happened.add(transaction);
                noteReads(transaction);
            }
        }
        lists.values().forEach(ListVersionOrder::arrange);
        lists.values().forEach(list -> happened.addAll(list.seenWriters()));
        happened.removeIf(transaction -> transaction.outcome() == Outcome.FAIL);
        DependencyGraph graph = new DependencyGraph(
                transactions.stream().filter(happened::contains).toList());
        lists.values().forEach(list -> list.dependencies(happened, graph));
        graph.addRealTime();
        CycleFinder.find(graph).forEach((name, cycle) -> violations.violation("%s: %s", name, inWords(cycle, graph)));
        return violations.result(NAME, transactions.size() + " transactions on " + lists.size() + " lists");
    }

    private ListVersionOrder list(String name) {
        return lists.computeIfAbsent(name, _ -> new ListVersionOrder(name, violations));
    }

    private void noteAppends(Transaction transaction) {
        for (Transaction.Step step : transaction.steps()) {
            if (step instanceof Transaction.Append append) {
                list(append.list()).appended(transaction, append.element());
            }
        }
    }

    /**
     * Records what a transaction read, without its own appends, and checks that its reads show its own earlier appends.
     */
    private void noteReads(Transaction transaction) {
        Map<String, List<String>> own = new TreeMap<>();
        Map<String, List<String>> found = new TreeMap<>();
        for (Transaction.Step step : transaction.steps()) {
            List<String> appended = own.computeIfAbsent(step.list(), name -> new ArrayList<>());
            if (step instanceof Transaction.Append append) {
                appended.add(append.element());
                continue;
            }
            List<String> elements = ((Transaction.Read) step).elements();
            int before = elements.size() - appended.size();
            boolean showsOwn =
                    before >= 0 && elements.subList(before, elements.size()).equals(appended);
            List<String> external = showsOwn ? elements.subList(0, before) : List.of();
            List<String> earlier = showsOwn ? found.putIfAbsent(step.list(), external) : null;
            if (!showsOwn || (earlier != null && !earlier.equals(external))) {
                violations.violation(
                        "internal: %s was read as %s, against what this transaction had read and appended: %s",
                        step.list(), elements, transaction.label());
            } else if (earlier == null) {
                list(step.list()).read(new ListVersionOrder.Seen(transaction, external, elements));
            }
        }
    }

    private static String inWords(List<DependencyGraph.Edge> cycle, DependencyGraph graph) {
        StringBuilder words = new StringBuilder("each of these must come before the next:");
        for (DependencyGraph.Edge edge : cycle) {
            words.append("\n      ")
                    .append(graph.node(edge.from()).label())
                    .append("\n        ")
                    .append(edge.words().get());
        }
        return words.append(" the first").toString();
    }
}
