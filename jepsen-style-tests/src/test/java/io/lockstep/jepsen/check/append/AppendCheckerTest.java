package io.lockstep.jepsen.check.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
final class AppendCheckerTest {
    private static final int HISTORIES = 10_000;

    @Test
    void checker_randomSmallHistories_agreesWithEveryOrderTried() {
        int legal = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            List<Transaction> transactions = random(new SplittableRandom(seed));
            boolean expected = anyOrder(transactions, new boolean[transactions.size()], new HashMap<>());
            CheckResult result = AppendChecker.check(transactions);
            assertThat(result.verdict())
                    .as("seed %d: %s, %s", seed, transactions, result.problems())
                    .isEqualTo(expected ? Verdict.VALID : Verdict.INVALID);
            legal += expected ? 1 : 0;
        }
        // Both verdicts must occur often, or the comparison would show little.
        assertThat(legal).isBetween(HISTORIES / 5, HISTORIES * 4 / 5);
    }

    /** Carried out in some order, at a moment within each one's time; then, most of the time, some reads are spoilt. */
    private static List<Transaction> random(SplittableRandom random) {
        Map<String, List<String>> lists = new HashMap<>();
        List<Transaction> transactions = new ArrayList<>();
        int count = 2 + random.nextInt(5);
        boolean spoils = random.nextInt(4) > 0;
        for (int i = 0; i < count; i++) {
            Outcome outcome =
                    random.nextInt(6) > 0 ? Outcome.OK : random.nextBoolean() ? Outcome.UNKNOWN : Outcome.FAIL;
            boolean happens = outcome == Outcome.OK || (outcome == Outcome.UNKNOWN && random.nextBoolean());
            List<Transaction.Step> steps = new ArrayList<>();
            for (int step = 0; step <= random.nextInt(3); step++) {
                String list = "l" + random.nextInt(2);
                List<String> now = lists.getOrDefault(list, List.of());
                if (random.nextBoolean()) {
                    String element = i + "." + step;
                    steps.add(new Transaction.Append(list, element));
                    if (happens) {
                        lists.computeIfAbsent(list, name -> new ArrayList<>()).add(element);
                    }
                } else if (spoils && random.nextBoolean()) {
                    steps.add(new Transaction.Read(list, now.subList(0, random.nextInt(1 + now.size()))));
                } else {
                    steps.add(new Transaction.Read(list, now));
                }
            }
            long at = 10L * i;
            transactions.add(
                    new Transaction(at - random.nextInt(30), at + random.nextInt(30), outcome, steps, "T" + i));
        }
        return transactions;
    }

    private static boolean anyOrder(List<Transaction> transactions, boolean[] used, Map<String, List<String>> lists) {
        boolean allPlaced = true;
        for (int i = 0; i < used.length; i++) {
            allPlaced &= used[i] || transactions.get(i).outcome() != Outcome.OK;
        }
        if (allPlaced) {
            return true;
        }
        for (int i = 0; i < used.length; i++) {
            if (used[i] || transactions.get(i).outcome() == Outcome.FAIL || !mayComeNext(transactions, used, i)) {
                continue;
            }
            Map<String, List<String>> after = new HashMap<>(lists);
            if (carriedOut(transactions.get(i), after)) {
                used[i] = true;
                boolean found = anyOrder(transactions, used, after);
                used[i] = false;
                if (found) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean mayComeNext(List<Transaction> transactions, boolean[] used, int candidate) {
        for (int i = 0; i < used.length; i++) {
            if (!used[i]
                    && transactions.get(i).outcome() == Outcome.OK
                    && transactions.get(i).returnedNanos()
                            < transactions.get(candidate).invokedNanos()) {
                return false;
            }
        }
        return true;
    }

    private static boolean carriedOut(Transaction transaction, Map<String, List<String>> lists) {
        for (Transaction.Step step : transaction.steps()) {
            List<String> now = lists.getOrDefault(step.list(), List.of());
            if (step instanceof Transaction.Append append) {
                List<String> longer = new ArrayList<>(now);
                longer.add(append.element());
                lists.put(step.list(), longer);
            } else if (transaction.outcome() == Outcome.OK
                    && !((Transaction.Read) step).elements().equals(now)) {
                return false;
            }
        }
        return true;
    }

    private static Transaction.Step append(String list, String element) {
        return new Transaction.Append(list, element);
    }

    private static Transaction.Step read(String list, String... elements) {
        return new Transaction.Read(list, List.of(elements));
    }

    /** All of these are concurrent. */
    private static Transaction ok(Transaction.Step... steps) {
        return new Transaction(0, 100, Outcome.OK, List.of(steps), "T");
    }

    private static Arguments anomaly(String names, Transaction... transactions) {
        return Arguments.of(names, List.of(transactions));
    }

    static Stream<Arguments> anomalies() {
        Transaction failed = new Transaction(0, 100, Outcome.FAIL, List.of(append("x", "1")), "failed");
        return Stream.of(
                anomaly(
                        "G-nonadjacent-item, G0",
                        ok(append("x", "1"), append("y", "1")),
                        ok(append("x", "2"), append("y", "2")),
                        ok(read("x", "1", "2"), read("y", "2", "1")),
                        ok(append("u", "1")),
                        ok(append("v", "1")),
                        ok(read("u", "1"), read("v")),
                        ok(read("u"), read("v", "1"))),
                anomaly(
                        "G2-item",
                        ok(read("x"), read("z", "1")),
                        ok(append("x", "1"), read("y")),
                        ok(append("y", "1"), append("z", "1"))),
                anomaly("lost-update, G2-item", ok(read("x"), append("x", "1")), ok(read("x"), append("x", "2"))),
                anomaly(
                        "G1a",
                        failed,
                        new Transaction(0, 10, Outcome.OK, List.of(read("x", "1")), "sees it"),
                        new Transaction(20, 30, Outcome.OK, List.of(read("x")), "does not")),
                anomaly("G1a, dirty-update", failed, ok(append("x", "2")), ok(read("x", "1", "2"))),
                anomaly("G1b, G-single-item", ok(append("x", "1"), append("x", "2")), ok(read("x", "1"))),
                anomaly("internal", ok(append("x", "1")), ok(read("x", "1"), read("x"))),
                anomaly("phantom", ok(read("x", "9"))),
                anomaly(
                        "duplicate-elements",
                        ok(append("x", "1")),
                        ok(append("x", "2")),
                        ok(read("x", "1", "1")),
                        ok(read("x", "1", "2"))),
                anomaly(
                        "incompatible-order",
                        ok(append("x", "1")),
                        ok(append("x", "2")),
                        ok(read("x", "1", "2")),
                        ok(read("x", "2", "1"))),
                anomaly("1 was appended to x twice", ok(append("x", "1")), ok(append("x", "1"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("anomalies")
    void checker_oneAnomaly_isNamedAndNothingElse(String names, List<Transaction> transactions) {
        assertThat(AppendChecker.check(transactions).problems().stream()
                        .map(problem -> problem.substring(0, problem.indexOf(':'))))
                .containsExactly(names.split(", "));
    }

    @Test
    void checker_cycleOfAppendsAndReads_tellsEachStep() {
        CheckResult result = AppendChecker.check(List.of(
                new Transaction(0, 100, Outcome.OK, List.of(append("x", "1"), read("y", "2")), "first"),
                new Transaction(0, 100, Outcome.OK, List.of(append("x", "2"), append("y", "2")), "second"),
                new Transaction(0, 100, Outcome.OK, List.of(read("x", "1", "2")), "third")));
        assertThat(result.problems())
                .containsExactly("G1c: each of these must come before the next:"
                        + "\n      first\n        appended 1 to x before 2 was appended by"
                        + "\n      second\n        appended 2 to y, which was read by the first");
    }

    @Test
    void checker_staleRead_tellsTheCycleInWords() {
        CheckResult result = AppendChecker.check(List.of(
                new Transaction(0, 10_000_000, Outcome.OK, List.of(append("x", "1")), "first"),
                new Transaction(25_000_000, 30_000_000, Outcome.OK, List.of(read("x")), "second")));
        assertThat(result.problems())
                .singleElement()
                .asString()
                .startsWith("G-single-item-realtime: ")
                .contains("first\n", "had ended 15.000 ms before the beginning of", "second\n", "read x without 1");
    }
}
