package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.Call;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CounterChecker;
import io.lockstep.jepsen.check.Findings;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that each addition to a counter is applied exactly once. An acknowledged addition owns the interval from the
 * total before it to the total after it. These intervals must not overlap, and additions with an unknown outcome must
 * explain the gaps between them. {@link CounterChecker} also checks each total against real time.
 */
public final class AdditionChecker {
    private static final String NAME = "additions";

    private AdditionChecker() {}

    public static List<CheckResult> check(List<Addition> additions) {
        return List.of(checkStretches(additions), CounterChecker.check(calls(additions)));
    }

    private static CheckResult checkStretches(List<Addition> additions) {
        Findings findings = new Findings();
        List<Addition> answered = additions.stream()
                .filter(each -> each.outcome() == Outcome.OK && each.amount() > 0)
                .sorted(Comparator.comparingLong(Addition::total))
                .toList();
        long unknown = additions.stream()
                .filter(each -> each.outcome() == Outcome.UNKNOWN)
                .mapToLong(Addition::amount)
                .sum();
        long end = 0;
        long unowned = 0;
        for (Addition addition : answered) {
            if (addition.before() < end) {
                findings.violation("%s, but another one had already made it %d", addition, end);
            }
            unowned += Math.max(0, addition.before() - end);
            end = addition.total();
        }
        unowned +=
                Math.max(0, additions.stream().mapToLong(Addition::total).max().orElse(0) - end);
        if (unowned > unknown) {
            findings.violation(
                    "%d was added for which nobody got an answer, but only %d has an unknown outcome",
                    unowned, unknown);
        }
        return findings.result(
                NAME, String.format("%d answered, which made %d; %d unknown", answered.size(), end, unknown));
    }

    /** Translates additions for {@link CounterChecker}. An acknowledged addition also counts as a read of the total. */
    private static List<Call<CounterChecker.Use>> calls(List<Addition> additions) {
        List<Call<CounterChecker.Use>> calls = new ArrayList<>();
        for (Addition each : additions) {
            boolean isAnswered = each.outcome() == Outcome.OK;
            if (each.amount() > 0 && each.outcome() != Outcome.FAIL) {
                long effect = isAnswered ? each.answeredNanos() : Call.OPEN;
                calls.add(new Call<>(new CounterChecker.Add(each.amount()), each.sentNanos(), effect, each.toString()));
            }
            if (isAnswered) {
                CounterChecker.Use read = new CounterChecker.Read(each.total());
                calls.add(new Call<>(read, each.sentNanos(), each.answeredNanos(), each.toString()));
            }
        }
        return calls;
    }
}
