package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that a run has tested enough. If some kind of operation never succeeded, or a fault had no effect, the run is
 * UNKNOWN, however consistent its history is.
 */
final class OperationStatsChecker {
    private static final String NAME = "statistics";

    private OperationStatsChecker() {}

    static CheckResult check(List<Operation> history, List<FaultRecord> faults, int plannedFaults) {
        List<String> problems = new ArrayList<>();
        neverSucceeded(history).forEach(name -> problems.add("no " + name + " ever succeeded"));
        if (history.isEmpty()) {
            problems.add("nothing was tried");
        }
        for (FaultRecord fault : faults) {
            if (!fault.effective()) {
                problems.add("fault without effect: " + fault.kind().label() + ": " + fault.detail());
            }
        }
        if (faults.size() < plannedFaults) {
            problems.add("only " + faults.size() + " of " + plannedFaults + " faults were done");
        }
        List<FaultRecord> survivable =
                faults.stream().filter(fault -> fault.kind().leavesQuorum()).toList();
        if (!survivable.isEmpty()
                && survivable.stream()
                        .noneMatch(fault -> writesBetween(history, fault.beganNanos(), fault.endedNanos()))) {
            problems.add("no write succeeded during any fault that leaves a quorum");
        }
        return new CheckResult(
                NAME,
                problems.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN,
                history.size() + " operations, " + faults.size() + " faults",
                problems);
    }

    /** The names of the actions that were tried, and failed each time. */
    static List<String> neverSucceeded(List<Operation> history) {
        return TextReport.byAction(history).entrySet().stream()
                .filter(action -> !action.getValue().containsKey(Outcome.OK))
                .map(Map.Entry::getKey)
                .toList();
    }

    static boolean writesBetween(List<Operation> history, long fromNanos, long toNanos) {
        return history.stream()
                .anyMatch(operation -> operation.changedStore()
                        && operation.invokedNanos() > fromNanos
                        && operation.returnedNanos() < toNanos);
    }
}
