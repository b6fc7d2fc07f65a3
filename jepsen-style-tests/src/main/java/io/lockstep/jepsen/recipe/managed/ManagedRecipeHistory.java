package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.recipe.CounterCall;
import io.lockstep.jepsen.recipe.CounterExactlyOnceChecker;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import io.lockstep.jepsen.recipe.LockOrPermitHold;
import io.lockstep.jepsen.recipe.MutualExclusionChecker;
import io.lockstep.jepsen.recipe.QueueChecker;
import io.lockstep.jepsen.recipe.QueueUser;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;

/**
 * What all users of a {@link ManagedRecipeRunner} did in a run.
 *
 * @param prefix the prefix of all their keys
 */
public record ManagedRecipeHistory(
        String prefix, OfMutex mutex, OfLatch latch, OfUpdate update, OfQueue queue, OfClients clients) {

    record OfMutex(List<LockOrPermitHold> holds, List<CounterCall> increments) {}

    /** @param silent the latches that never led after the faults, although all others stopped */
    record OfLatch(List<LockOrPermitHold> terms, List<String> silent) {}

    /** The calls of {@code update}, listed twice: with their unique names, and with their amounts. */
    record OfUpdate(List<EnqueueAttempt> calls, List<CounterCall> additions) {}

    /** @param emptied whether the queue was seen to be empty in the end; only then were the dead letters read */
    record OfQueue(
            List<EnqueueAttempt> added, List<HandlerAttempt> attempts, List<DeadLetter> deadLetters, boolean emptied) {}

    /**
     * @param cuts how often a client was partitioned for longer than its lease's TTL
     * @param breaks how many connections broke before a response
     * @param surprises unexpected exceptions, and users that did not stop
     */
    record OfClients(int cuts, int breaks, List<String> surprises) {}

    /** @param shortest maps a TTL to the shortest time that such a lease may last, both in nanoseconds */
    public List<CheckResult> check(EventLog log, LongUnaryOperator shortest) {
        long ttlNanos = RecipeUserContext.TTL.toNanos();
        long driftNanos = ttlNanos - shortest.applyAsLong(ttlNanos);
        List<CheckResult> results = new ArrayList<>();
        results.add(of("mutex", MutualExclusionChecker.check(mutex.holds(), log, driftNanos)));
        CounterExactlyOnceChecker.check(mutex.increments()).forEach(result -> results.add(of("mutex", result)));
        results.add(of("latch", MutualExclusionChecker.check(latch.terms(), log, driftNanos)));
        results.add(checkLatchesReturn());
        List<String> updates =
                written(log, UpdateUser.KEY).stream().map(UpdateUser::callIn).toList();
        results.add(ExactlyOnceChecker.check("update", update.calls(), updates));
        CounterExactlyOnceChecker.check(update.additions()).forEach(result -> results.add(of("update", result)));
        results.add(ExactlyOnceChecker.check("commitOnce", queue.added(), written(log, QueueProducer.PRODUCED)));
        results.add(WorkerChecker.check(queue, QueueChecker.finished(log, prefix + QueueUser.FINISHED)));
        results.add(checkClients());
        return results;
    }

    private CheckResult checkLatchesReturn() {
        ViolationCollector violations = new ViolationCollector();
        latch.silent().forEach(name -> violations.violation("%s never led again after the faults", name));
        return violations.result("latch returns", "each latch leads again after the faults");
    }

    private CheckResult checkClients() {
        ViolationCollector violations = new ViolationCollector();
        clients.surprises().forEach(surprise -> violations.violation("%s", surprise));
        if (clients.cuts() == 0) {
            violations.inconclusive("no client was cut off");
        }
        return violations.result(
                "clients", String.format("cut off %d times, %d connections broken", clients.cuts(), clients.breaks()));
    }

    /** Returns each value that was written to a key, in order. */
    private List<String> written(EventLog log, String key) {
        return log.changes().stream()
                .filter(change -> change.key().equals(prefix + key) && change.after() != null)
                .map(change -> Objects.requireNonNull(change.after()).value())
                .toList();
    }

    /** Prefixes a result with the recipe's name, because one checker serves several recipes. */
    private static CheckResult of(String recipe, CheckResult result) {
        return new CheckResult(
                recipe + " " + result.checker(),
                result.verdict(),
                result.summary(),
                result.problems(),
                result.picture());
    }
}
