package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CounterChecker;
import io.lockstep.jepsen.check.TimedCall;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that each addition to a counter is applied exactly once. An acknowledged addition owns the interval from the
 * total before it to the total after it. These intervals must not overlap, and additions with an unknown outcome must
 * explain the gaps between them. {@link CounterChecker} also checks each total against real time.
 */
public final class CounterExactlyOnceChecker {
    private static final String NAME = "additions";

    private CounterExactlyOnceChecker() {}

    public static List<CheckResult> check(List<CounterCall> additions) {
        return List.of(checkIntervals(additions), CounterChecker.check(calls(additions)));
    }

    private static CheckResult checkIntervals(List<CounterCall> additions) {
        ViolationCollector violations = new ViolationCollector();
        List<CounterCall> answered = additions.stream()
                .filter(each -> each.outcome() == Outcome.OK && each.amount() > 0)
                .sorted(Comparator.comparingLong(CounterCall::total))
                .toList();
        long unknown = additions.stream()
                .filter(each -> each.outcome() == Outcome.UNKNOWN)
                .mapToLong(CounterCall::amount)
                .sum();
        long end = 0;
        long unowned = 0;
        for (CounterCall counterCall : answered) {
            if (counterCall.before() < end) {
                violations.violation("%s, but another one had already made it %d", counterCall, end);
            }
            unowned += Math.max(0, counterCall.before() - end);
            end = counterCall.total();
        }
        unowned += Math.max(
                0, additions.stream().mapToLong(CounterCall::total).max().orElse(0) - end);
        if (unowned > unknown) {
            violations.violation(
                    "%d was added for which nobody got a response, but only %d has an unknown outcome",
                    unowned, unknown);
        }
        return violations.result(
                NAME, String.format("%d answered, which made %d; %d unknown", answered.size(), end, unknown));
    }

    /** Translates additions for {@link CounterChecker}. An acknowledged addition also counts as a read of the total. */
    private static List<TimedCall<CounterChecker.Use>> calls(List<CounterCall> additions) {
        List<TimedCall<CounterChecker.Use>> calls = new ArrayList<>();
        for (CounterCall each : additions) {
            boolean isAnswered = each.outcome() == Outcome.OK;
            if (each.amount() > 0 && each.outcome() != Outcome.FAIL) {
                long effect = isAnswered ? each.answeredNanos() : TimedCall.OPEN;
                calls.add(new TimedCall<>(
                        new CounterChecker.Add(each.amount()), each.sentNanos(), effect, each.toString()));
            }
            if (isAnswered) {
                CounterChecker.Use read = new CounterChecker.Read(each.total());
                calls.add(new TimedCall<>(read, each.sentNanos(), each.answeredNanos(), each.toString()));
            }
        }
        return calls;
    }
}
