package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * What all users of recipes did in a run.
 *
 * @param parties how many parties the barrier waits for
 * @param finishedPrefix the prefix of the keys that record finished items
 * @param emptied whether the queue was seen to be empty at the end
 * @param surprises the unexpected exceptions that recipes threw
 */
public record RecipeHistory(
        List<LockOrPermitHold> holds,
        int parties,
        List<BarrierVisit> visits,
        List<CounterCall> additions,
        String finishedPrefix,
        List<EnqueueAttempt> added,
        List<DequeueAttempt> taken,
        boolean emptied,
        List<String> surprises) {
    public RecipeHistory {
        holds = List.copyOf(holds);
        visits = List.copyOf(visits);
        additions = List.copyOf(additions);
        added = List.copyOf(added);
        taken = List.copyOf(taken);
        surprises = List.copyOf(surprises);
    }

    /** @param shortest maps a TTL to the shortest time that such a lease may last, both in nanoseconds */
    public List<CheckResult> check(EventLog log, LongUnaryOperator shortest) {
        long ttlNanos = RecipeUserContext.TTL.toNanos();
        long driftNanos = ttlNanos - shortest.applyAsLong(ttlNanos);
        List<CheckResult> results = new ArrayList<>(CounterExactlyOnceChecker.check(additions));
        results.add(MutualExclusionChecker.check(holds, log, driftNanos));
        results.add(BarrierChecker.check(visits, parties, driftNanos));
        results.add(QueueChecker.check(added, taken, emptied, QueueChecker.finished(log, finishedPrefix), driftNanos));
        results.add(new CheckResult(
                "recipes",
                surprises.isEmpty() ? Verdict.VALID : Verdict.INVALID,
                "no recipe threw an unexpected exception",
                surprises));
        return results;
    }
}
