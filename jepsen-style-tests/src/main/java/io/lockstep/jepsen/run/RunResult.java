package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.nio.file.Path;
import java.util.List;

/**
 * Everything that a test has produced.
 *
 * @param originNanos the {@link System#nanoTime} at which the clients started
 * @param states the states that the nodes reported during the test
 */
public record RunResult(
        TestOptions options,
        long originNanos,
        List<Operation> history,
        List<FaultRecord> faults,
        List<NodeStatePoller.Sample> states,
        List<CheckResult> results,
        Path folder) {
    public RunResult {
        history = List.copyOf(history);
        faults = List.copyOf(faults);
        states = List.copyOf(states);
        results = List.copyOf(results);
    }

    public Verdict verdict() {
        return results.stream().map(CheckResult::verdict).reduce(Verdict.VALID, Verdict::and);
    }
}
