package io.lockstep.jepsen.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks a counter that only grows. A read must show at least the additions that were acknowledged before it began, and
 * at most the additions that were sent before it ended.
 */
public final class CounterChecker {
    private static final String NAME = "counter";

    private CounterChecker() {}

    /** An operation on the counter. */
    public sealed interface Use {}

    /** An addition to the counter. The amount is never negative. */
    public record Add(long amount) implements Use {}

    /** A read of the number. */
    public record Read(long value) implements Use {}

    private record Moment(long nanos, long amount) {}

    /** @param calls the calls that took effect, and as open calls those that may have */
    public static CheckResult check(List<TimedCall<Use>> calls) {
        ViolationCollector violations = new ViolationCollector();
        List<Moment> answered = new ArrayList<>();
        List<Moment> tried = new ArrayList<>();
        for (TimedCall<Use> call : calls) {
            if (call.action() instanceof Add add) {
                tried.add(new Moment(call.invokedNanos(), add.amount()));
                if (!call.open()) {
                    answered.add(new Moment(call.returnedNanos(), add.amount()));
                }
            }
        }
        Sums least = new Sums(answered);
        Sums most = new Sums(tried);
        int reads = 0;
        for (TimedCall<Use> call : calls) {
            if (call.action() instanceof Read read) {
                reads++;
                long low = least.before(call.invokedNanos());
                long high = most.before(call.returnedNanos());
                if (read.value() < low || read.value() > high) {
                    violations.violation("%d was read, not %d to %d: %s", read.value(), low, high, call.label());
                }
            }
        }
        if (reads == 0) {
            violations.inconclusive("nobody read the number");
        }
        return violations.result(NAME, tried.size() + " additions, " + reads + " reads");
    }

    /** The running total of amounts over time. */
    private static final class Sums {
        private final long[] nanos;
        private final long[] sums;

        Sums(List<Moment> moments) {
            List<Moment> sorted = moments.stream()
                    .sorted(Comparator.comparingLong(Moment::nanos))
                    .toList();
            nanos = new long[sorted.size()];
            sums = new long[sorted.size() + 1];
            for (int i = 0; i < nanos.length; i++) {
                nanos[i] = sorted.get(i).nanos();
                sums[i + 1] = sums[i] + sorted.get(i).amount();
            }
        }

        /** Returns the sum of the amounts strictly before this moment. */
        long before(long moment) {
            int low = 0;
            int high = nanos.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (nanos[middle] < moment) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return sums[low];
        }
    }
}
