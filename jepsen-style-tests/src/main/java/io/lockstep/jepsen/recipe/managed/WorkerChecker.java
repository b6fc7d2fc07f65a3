package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import io.lockstep.jepsen.recipe.FencedWriteOutcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks workers that empty a queue by the end of the run. Each item must end exactly once: either the log shows it as
 * finished, or it is a dead letter after exactly the allowed attempts. No attempt may run twice. A handler may miss an
 * attempt, because an attempt also counts if the lease ended before the item reached the handler.
 */
final class WorkerChecker {
    private static final String NAME = "worker";

    private final ViolationCollector violations = new ViolationCollector();
    private final ManagedRecipeHistory.OfQueue queue;
    private final Map<String, List<String>> finished;

    private WorkerChecker(ManagedRecipeHistory.OfQueue queue, Map<String, List<String>> finished) {
        this.queue = queue;
        this.finished = finished;
    }

    /** @param finished which attempts finished each item, by its value */
    static CheckResult check(ManagedRecipeHistory.OfQueue queue, Map<String, List<String>> finished) {
        WorkerChecker checker = new WorkerChecker(queue, finished);
        checker.checkEnds();
        checker.checkAttempts();
        long whole = checker.checkDeadLetters();
        return checker.violations.result(
                NAME,
                String.format(
                        "%d attempts; %d items finished; %d dead letters, of which handlers saw %d at each attempt",
                        queue.attempts().size(),
                        finished.size(),
                        queue.deadLetters().size(),
                        whole));
    }

    private void checkEnds() {
        List<String> ends = new ArrayList<>();
        finished.forEach((value, attempts) -> attempts.forEach(attempt -> ends.add(value)));
        queue.deadLetters().forEach(letter -> ends.add(letter.value()));
        Set<String> known = queue.added().stream()
                .filter(item -> item.outcome() != Outcome.FAIL)
                .map(EnqueueAttempt::value)
                .collect(Collectors.toSet());
        Set<String> ended = new HashSet<>();
        for (String value : ends) {
            if (!ended.add(value)) {
                violations.violation("%s was finished, or became a dead letter, more than once", value);
            }
            if (!known.contains(value)) {
                violations.violation("%s was in the queue, but nobody added it", value);
            }
        }
        if (!queue.emptied()) {
            violations.inconclusive("the workers did not empty the queue in time");
            return;
        }
        queue.added().stream()
                .filter(item -> item.isAnswered() && !ended.contains(item.value()))
                .forEach(item -> violations.violation("lost: %s is neither finished nor a dead letter", item.value()));
    }

    private void checkAttempts() {
        Set<String> made = new HashSet<>();
        for (HandlerAttempt attempt : queue.attempts()) {
            boolean isInLog = finished.getOrDefault(attempt.value(), List.of()).contains(attempt.name());
            if (isInLog
                    ? attempt.finished() == FencedWriteOutcome.REFUSED
                    : attempt.finished() == FencedWriteOutcome.DONE) {
                violations.violation("the log says otherwise: %s", attempt);
            }
            if (attempt.number() < 1 || attempt.number() > QueueJobHandler.ATTEMPTS) {
                violations.violation("an item has %d attempts: %s", QueueJobHandler.ATTEMPTS, attempt);
            }
            if (!made.add(attempt.value() + " " + attempt.number())) {
                violations.violation("an attempt was made twice: %s", attempt);
            }
        }
    }

    /** Checks the dead letters. Returns how many of them were passed to a handler in each of their attempts. */
    private long checkDeadLetters() {
        Map<String, Long> runs =
                queue.attempts().stream().collect(Collectors.groupingBy(HandlerAttempt::value, Collectors.counting()));
        queue.deadLetters().stream()
                .filter(letter -> letter.attempts() != QueueJobHandler.ATTEMPTS)
                .forEach(letter ->
                        violations.violation("an item has %d attempts: %s", QueueJobHandler.ATTEMPTS, letter));
        long whole = queue.deadLetters().stream()
                .filter(letter -> runs.getOrDefault(letter.value(), 0L) == QueueJobHandler.ATTEMPTS)
                .count();
        if (whole == 0) {
            violations.inconclusive("no dead letter reached a handler at each of its attempts");
        }
        return whole;
    }
}
