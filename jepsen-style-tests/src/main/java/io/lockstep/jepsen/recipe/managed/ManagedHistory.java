package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Findings;
import io.lockstep.jepsen.recipe.Added;
import io.lockstep.jepsen.recipe.Addition;
import io.lockstep.jepsen.recipe.AdditionChecker;
import io.lockstep.jepsen.recipe.Hold;
import io.lockstep.jepsen.recipe.HoldChecker;
import io.lockstep.jepsen.recipe.QueueChecker;
import io.lockstep.jepsen.recipe.QueueUser;
import io.lockstep.jepsen.recipe.Workplace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;

/**
 * What all {@link ManagedUsers} did in a run.
 *
 * @param prefix the prefix of all their keys
 */
public record ManagedHistory(
        String prefix, OfMutex mutex, OfLatch latch, OfUpdate update, OfQueue queue, OfClients clients) {

    record OfMutex(List<Hold> holds, List<Addition> increments) {}

    /** @param silent the latches that never led after the faults, although all others stopped */
    record OfLatch(List<Hold> terms, List<String> silent) {}

    /** The calls of {@code update}, listed twice: with their unique names, and with their amounts. */
    record OfUpdate(List<Added> calls, List<Addition> additions) {}

    /** @param emptied whether the queue was seen to be empty in the end; only then were the dead letters read */
    record OfQueue(List<Added> added, List<Attempt> attempts, List<DeadLetter> deadLetters, boolean emptied) {}

    /**
     * @param cuts how often a client was cut off for longer than its lease lives
     * @param breaks how many connections broke before an answer
     * @param surprises unexpected exceptions, and users that did not stop
     */
    record OfClients(int cuts, int breaks, List<String> surprises) {}

    /** @param shortest maps a TTL to the shortest time that such a lease may last, both in nanoseconds */
    public List<CheckResult> check(EventLog log, LongUnaryOperator shortest) {
        long ttlNanos = Workplace.TTL.toNanos();
        long driftNanos = ttlNanos - shortest.applyAsLong(ttlNanos);
        List<CheckResult> results = new ArrayList<>();
        results.add(of("mutex", HoldChecker.check(mutex.holds(), log, driftNanos)));
        AdditionChecker.check(mutex.increments()).forEach(result -> results.add(of("mutex", result)));
        results.add(of("latch", HoldChecker.check(latch.terms(), log, driftNanos)));
        results.add(checkLatchesReturn());
        List<String> updates =
                written(log, UpdateUser.KEY).stream().map(UpdateUser::callIn).toList();
        results.add(OnceChecker.check("update", update.calls(), updates));
        AdditionChecker.check(update.additions()).forEach(result -> results.add(of("update", result)));
        results.add(OnceChecker.check("commitOnce", queue.added(), written(log, Producer.PRODUCED)));
        results.add(WorkerChecker.check(queue, QueueChecker.finished(log, prefix + QueueUser.FINISHED)));
        results.add(checkClients());
        return results;
    }

    private CheckResult checkLatchesReturn() {
        Findings findings = new Findings();
        latch.silent().forEach(name -> findings.violation("%s never led again after the faults", name));
        return findings.result("latch returns", "each latch leads again after the faults");
    }

    private CheckResult checkClients() {
        Findings findings = new Findings();
        clients.surprises().forEach(surprise -> findings.violation("%s", surprise));
        if (clients.cuts() == 0) {
            findings.doubt("no client was cut off");
        }
        return findings.result(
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
