package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks a queue that is emptied at the end of the run. The log must show that each item is finished exactly once. No
 * worker may get an item while another one certainly has it. If one item was added before another, it must be taken
 * first.
 */
public final class QueueChecker {
    private static final String NAME = "queue";

    private final ViolationCollector violations = new ViolationCollector();
    private final List<EnqueueAttempt> added;
    private final List<DequeueAttempt> failed;
    private final Map<String, List<DequeueAttempt>> takenByValue;

    private QueueChecker(List<EnqueueAttempt> added, List<DequeueAttempt> taken) {
        this.added = added;
        this.failed = taken.stream().filter(take -> !take.hasItem()).toList();
        this.takenByValue =
                taken.stream().filter(DequeueAttempt::hasItem).collect(Collectors.groupingBy(DequeueAttempt::value));
    }

    /**
     * @param emptied whether the queue was seen to be empty at the end; if not, lost items cannot be detected
     * @param finished the takers that finished each item, by the item's value, in the order of the log
     * @param driftNanos how much earlier than its owner expects a lease may end, because of clock drift
     */
    static CheckResult check(
            List<EnqueueAttempt> added,
            List<DequeueAttempt> taken,
            boolean emptied,
            Map<String, List<String>> finished,
            long driftNanos) {
        QueueChecker checker = new QueueChecker(added, taken);
        if (emptied) {
            checker.checkNoneIsLost(finished);
        } else {
            checker.violations.inconclusive("the queue was not emptied in time");
        }
        checker.checkEnds(finished);
        checker.checkTakers(finished, driftNanos);
        checker.checkOrder();
        if (taken.isEmpty()) {
            checker.violations.inconclusive("nobody ever took an item");
        }
        long twice = checker.takenByValue.values().stream()
                .filter(takes -> takes.size() > 1)
                .count();
        return checker.violations.result(
                NAME,
                String.format(
                        "%d items added, %d finished, %d taken more than once",
                        added.stream().filter(EnqueueAttempt::isAnswered).count(), finished.size(), twice));
    }

    /**
     * Returns the takers that finished each item, by the item's value. Finishing an item writes the taker's name to
     * {@code prefix + value}.
     */
    public static Map<String, List<String>> finished(EventLog log, String prefix) {
        Map<String, List<String>> takers = new HashMap<>();
        for (EventLog.Change change : log.changes()) {
            if (change.key().startsWith(prefix) && change.after() != null) {
                takers.computeIfAbsent(change.key().substring(prefix.length()), value -> new ArrayList<>())
                        .add(change.after().value());
            }
        }
        return takers;
    }

    private void checkNoneIsLost(Map<String, List<String>> finished) {
        added.stream()
                .filter(item -> item.isAnswered() && !finished.containsKey(item.value()))
                .forEach(item -> violations.violation("lost: %s was added and never finished", item.value()));
    }

    private void checkEnds(Map<String, List<String>> finished) {
        Map<String, EnqueueAttempt> known =
                added.stream().collect(Collectors.toMap(EnqueueAttempt::value, Function.identity()));
        finished.forEach((value, takers) -> {
            EnqueueAttempt item = known.get(value);
            if (takers.size() > 1) {
                violations.violation("%s was finished by each of %s", value, takers);
            }
            if (item == null || item.outcome() == Outcome.FAIL) {
                violations.violation("%s was finished by %s, but nobody added it", value, takers);
            }
        });
    }

    private void checkTakers(Map<String, List<String>> finished, long driftNanos) {
        takenByValue.forEach((value, takes) -> {
            List<HeldInterval<DequeueAttempt>> spans = new ArrayList<>();
            for (DequeueAttempt take : takes) {
                boolean isInLog = finished.getOrDefault(value, List.of()).contains(take.taker());
                if (isInLog
                        ? take.finished() == FencedWriteOutcome.REFUSED
                        : take.finished() == FencedWriteOutcome.DONE) {
                    violations.violation("the log says otherwise: %s", take);
                }
                if (take.lost() && isInLog) {
                    violations.violation("finished after its lease had ended: %s", take);
                }
                spans.add(new HeldInterval<>(take, 1, take.answeredNanos(), take.heldNanos() - driftNanos));
                takes.stream()
                        .filter(other ->
                                other.finished() == FencedWriteOutcome.DONE && take.sentNanos() > other.goneNanos())
                        .forEach(other -> violations.violation("taken after its end: %s, after %s", take, other));
            }
            HeldInterval.check(
                    spans,
                    1,
                    both -> violations.violation(
                            both.stream().map(DequeueAttempt::picture).toList(),
                            "two takers have the same item: %s",
                            both));
        });
    }

    /** @param firstSentNanos when the first call that took the item was sent */
    private record Waiting(EnqueueAttempt item, long firstSentNanos) {}

    private void checkOrder() {
        List<Waiting> all = added.stream()
                .filter(EnqueueAttempt::isAnswered)
                .map(item -> new Waiting(item, firstSentNanos(item)))
                .toList();
        for (EnqueueAttempt later : added) {
            for (DequeueAttempt take : takenByValue.getOrDefault(later.value(), List.of())) {
                all.stream()
                        .filter(earlier -> earlier.firstSentNanos() > take.answeredNanos()
                                && earlier.item().answeredNanos() < later.sentNanos()
                                && failed.stream().noneMatch(other -> mayHaveHeldIt(other, take)))
                        .forEach(earlier -> violations.violation(
                                "%s had been added before, and nobody had taken it yet: %s",
                                earlier.item().value(), take));
            }
        }
    }

    private long firstSentNanos(EnqueueAttempt item) {
        return takenByValue.getOrDefault(item.value(), List.of()).stream()
                .mapToLong(DequeueAttempt::sentNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns whether the failed call may have held an item while the call {@code take} was running. */
    private static boolean mayHaveHeldIt(DequeueAttempt failed, DequeueAttempt take) {
        return failed.sentNanos() <= take.answeredNanos() && failed.goneNanos() >= take.sentNanos();
    }
}
