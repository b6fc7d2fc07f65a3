package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks calls that must be applied exactly once if they are acknowledged, never if they fail, and otherwise at most
 * once.
 */
final class ExactlyOnceChecker {
    private ExactlyOnceChecker() {}

    /** @param applied the names of the calls in the log, once for each time that a call was applied */
    static CheckResult check(String name, List<EnqueueAttempt> calls, List<String> applied) {
        ViolationCollector violations = new ViolationCollector();
        Map<String, Integer> times = new HashMap<>();
        applied.forEach(call -> times.merge(call, 1, Integer::sum));
        for (EnqueueAttempt call : calls) {
            int count = times.getOrDefault(call.value(), 0);
            int least = call.isAnswered() ? 1 : 0;
            int most = call.outcome() == Outcome.FAIL ? 0 : 1;
            if (count < least || count > most) {
                violations.violation("%s ended as %s, and was applied %d times", call.value(), call.outcome(), count);
            }
            times.remove(call.value());
        }
        times.keySet().forEach(call -> violations.violation("%s was applied, but no such call returned", call));
        if (count(calls, Outcome.OK) == 0) {
            violations.inconclusive("no call was acknowledged");
        }
        return violations.result(
                name,
                String.format(
                        "%d acknowledged, %d failed, %d unknown",
                        count(calls, Outcome.OK), count(calls, Outcome.FAIL), count(calls, Outcome.UNKNOWN)));
    }

    private static long count(List<EnqueueAttempt> calls, Outcome outcome) {
        return calls.stream().filter(call -> call.outcome() == outcome).count();
    }
}
