package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.append.AppendChecker;
import io.lockstep.jepsen.check.append.Transaction;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Transactions that read some lists and append to some of them. A list is the value of one key, with spaces between its
 * elements. A client scans all lists, and then appends on the condition that the lists are unchanged. When a list gets
 * long, the clients move on to new lists.
 */
public final class AppendWorkload extends ReadModifyWriteWorkload {
    static final String NAME = "append";
    private static final int LISTS = 3;
    private static final int ELEMENTS_PER_LIST = 60;
    private static final int SHARE_OF_APPENDS = 75;

    private int generation; // shared by the client threads, guarded by this
    private int elements; // shared by the client threads, guarded by this

    AppendWorkload(int threads) {
        super(threads);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        Optional<Found> last = found(thread);
        boolean full = last.isPresent() && isFull(last.get());
        if (full && last.get().prefix().equals(prefix(generation))) {
            generation++;
        }
        return last.isEmpty() || full || random.nextInt(100) >= SHARE_OF_APPENDS
                ? new Action.Scan(prefix(generation), Consistency.LINEARIZABLE)
                : append(last.get(), random);
    }

    private static boolean isFull(Found lists) {
        return lists.values().values().stream()
                .anyMatch(list -> elementsOf(list).size() >= ELEMENTS_PER_LIST);
    }

    private Action append(Found lists, SplittableRandom random) {
        Map<String, Optional<String>> expected = new HashMap<>();
        Map<String, String> puts = new HashMap<>();
        int first = random.nextInt(LISTS);
        int reads = 1 + random.nextInt(LISTS);
        int appends = 1 + random.nextInt(reads);
        for (int i = 0; i < reads; i++) {
            String key = lists.prefix() + (first + i) % LISTS;
            Optional<String> now = Optional.ofNullable(lists.values().get(key));
            expected.put(key, now);
            if (i < appends) {
                puts.put(key, now.map(list -> list + " ").orElse("") + elements++);
            }
        }
        return new Action.Transact(expected, puts);
    }

    private static String prefix(int ofGeneration) {
        return "a/" + ofGeneration + "/";
    }

    private static List<String> elementsOf(String list) {
        return List.of(list.split(" "));
    }

    @Override
    public synchronized List<Action> finalReads() {
        return IntStream.rangeClosed(0, generation)
                .<Action>mapToObj(each -> new Action.Scan(prefix(each), Consistency.LINEARIZABLE))
                .toList();
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        List<Transaction> transactions = new ArrayList<>();
        for (Operation operation : input.history()) {
            if (operation.outcome() == Outcome.OK || operation.action().mutates()) {
                transactions.add(new Transaction(
                        operation.invokedNanos(),
                        operation.returnedNanos(),
                        operation.outcome(),
                        steps(operation),
                        operation.describe(input.originNanos())));
            }
        }
        return List.of(AppendChecker.check(transactions));
    }

    private static List<Transaction.Step> steps(Operation operation) {
        if (operation.action() instanceof Action.Scan scan) {
            return reads(
                    IntStream.range(0, LISTS)
                            .mapToObj(list -> scan.key() + list)
                            .toList(),
                    operation);
        }
        Action.Transact transact = (Action.Transact) operation.action();
        if (operation.outcome() == Outcome.OK && !operation.known().succeeded()) {
            return reads(transact.keys(), operation);
        }
        List<Transaction.Step> steps = new ArrayList<>();
        new TreeMap<>(transact.conditions())
                .forEach((list, value) -> steps.add(new Transaction.Read(
                        list, value.map(AppendWorkload::elementsOf).orElse(List.of()))));
        transact.puts().forEach((list, value) -> {
            List<String> all = elementsOf(value);
            steps.add(new Transaction.Append(list, all.get(all.size() - 1)));
        });
        return steps;
    }

    private static List<Transaction.Step> reads(Collection<String> lists, Operation operation) {
        Map<String, String> found = valuesOf(operation);
        return lists.stream()
                .<Transaction.Step>map(list ->
                        new Transaction.Read(list, found.containsKey(list) ? elementsOf(found.get(list)) : List.of()))
                .toList();
    }

    /** Returns the history in the format of Elle's list-append checker. */
    @Override
    public Map<String, String> edn(List<Operation> history) {
        EdnHistoryWriter file = new EdnHistoryWriter();
        for (Operation operation : history) {
            if (operation.outcome() == Outcome.OK || operation.action().mutates()) {
                List<Transaction.Step> steps = steps(operation);
                file.add(operation, "txn", edn(steps, false), edn(steps, true), operation.outcome());
            }
        }
        return Map.of("append.edn", file.text());
    }

    private static String edn(List<Transaction.Step> steps, boolean answered) {
        return steps.stream()
                .map(step -> {
                    String list = EdnHistoryWriter.value(step.list());
                    if (step instanceof Transaction.Append append) {
                        return "[:append " + list + " " + append.element() + "]";
                    }
                    String elements = String.join(" ", ((Transaction.Read) step).elements());
                    return "[:r " + list + " " + (answered ? "[" + elements + "]" : "nil") + "]";
                })
                .collect(Collectors.joining(" ", "[", "]"));
    }
}
