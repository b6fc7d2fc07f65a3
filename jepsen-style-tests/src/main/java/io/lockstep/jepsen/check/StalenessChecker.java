package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * Checks the staleness that servers report. A response that claims to be at most B stale must include every write that
 * was acknowledged at least B before the request was sent. See {@link TrueStaleness}.
 */
public final class StalenessChecker {
    private static final String NAME = "staleness";
    private static final double NANOS_PER_MILLI = 1e6;

    private final TrueStaleness staleness;
    private final long originNanos;
    private final boolean clockBeyond;
    private final ViolationCollector violations = new ViolationCollector();
    private final List<Age> ages = new ArrayList<>();
    private int judged;
    private int understated;
    private int unproven;

    /** The staleness of one response: the bound that the server reported, and the value that the clients measured. */
    public record Age(long invokedNanos, long provenMillis, double trueMillis) {}

    private StalenessChecker(List<Operation> history, long originNanos, boolean clockBeyond) {
        this.originNanos = originNanos;
        this.clockBeyond = clockBeyond;
        this.staleness = TrueStaleness.of(history);
    }

    /**
     * @param clockBeyond whether a clock drifted beyond {@code --max-clock-drift}. The servers' bounds are then void,
     *     so bounds that were too small are only counted
     */
    public static CheckResult check(List<Operation> history, long originNanos, boolean clockBeyond) {
        StalenessChecker checker = judged(history, originNanos, clockBeyond);
        return checker.violations.result(
                NAME,
                clockBeyond
                        ? "BOUNDS NOT JUDGED, as a clock was wrong by more than --max-clock-drift: "
                                + checker.understated + " responses were staler than they said"
                        : checker.summary());
    }

    /** Returns the staleness of each response to a stale read that came with a bound. */
    public static List<Age> ages(List<Operation> history) {
        return judged(history, 0, false).ages;
    }

    private static StalenessChecker judged(List<Operation> history, long originNanos, boolean clockBeyond) {
        StalenessChecker checker = new StalenessChecker(history, originNanos, clockBeyond);
        history.stream()
                .filter(operation ->
                        operation.outcome() == Outcome.OK && !operation.changedStore() && !operation.effectIsOpen())
                .forEach(checker::judge);
        return checker;
    }

    private void judge(Operation read) {
        Response response = read.known();
        Consistency consistency = read.action().consistency();
        boolean mayBeStale = consistency != Consistency.LINEARIZABLE;
        if (read.action() instanceof Action.ReadSince since && response.revision() < since.minRevision()) {
            violations.violation("not the revision that was asked for: %s", read.describe(originNanos));
        }
        if (response.stalenessMillis() == Response.UNPROVEN) {
            unproven += mayBeStale ? 1 : 0;
            if (consistency.isBounded()) {
                violations.violation("a bounded read came without a bound: %s", read.describe(originNanos));
            }
            return;
        }
        long trueNanos = staleness.nanos(response.revision(), read.invokedNanos());
        judged++;
        if (mayBeStale) {
            ages.add(new Age(read.invokedNanos(), response.stalenessMillis(), trueNanos / NANOS_PER_MILLI));
        }
        if (consistency.isBounded() && response.stalenessMillis() > Consistency.BOUND_MILLIS) {
            violations.violation(
                    "at most %d ms were asked for, %d ms given: %s",
                    Consistency.BOUND_MILLIS, response.stalenessMillis(), read.describe(originNanos));
        }
        if (trueNanos > response.stalenessMillis() * NANOS_PER_MILLI) {
            understated++;
            if (!clockBeyond) {
                violations.violation(
                        "said to be at most %d ms stale, and is %.3f ms: revision %d was acknowledged before that: %s",
                        response.stalenessMillis(),
                        trueNanos / NANOS_PER_MILLI,
                        staleness.missingFrom(response.revision()),
                        read.describe(originNanos));
            }
        }
    }

    private String summary() {
        if (judged == 0) {
            return "no bound was reported for " + unproven + " reads that may be stale";
        }
        return String.format(
                "%d bounds; proven: %s; true: %s; %d reads without a bound",
                judged,
                quantiles(ages.stream().mapToDouble(Age::provenMillis)),
                quantiles(ages.stream().mapToDouble(Age::trueMillis)),
                unproven);
    }

    private static String quantiles(DoubleStream values) {
        Quantiles quantiles = new Quantiles(values);
        return quantiles.count() == 0
                ? "none"
                : String.format(
                        "median %.0f ms, 99 %% %.0f ms, largest %.0f ms",
                        quantiles.at(0.5), quantiles.at(0.99), quantiles.at(1));
    }
}
