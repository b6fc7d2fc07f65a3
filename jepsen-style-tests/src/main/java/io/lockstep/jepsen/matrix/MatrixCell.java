package io.lockstep.jepsen.matrix;

import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.run.TestOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One test of the fault matrix: a workload under some faults.
 *
 * @param faults the faults, in the syntax of the command line
 * @param foundBy empty if the test must pass. Otherwise the test must fail, and this pattern must match the name of
 * every checker that fails it
 */
public record MatrixCell(
        String workload,
        String faults,
        int seconds,
        long seed,
        int nodes,
        ClientLibrary library,
        boolean staleAsLinearizable,
        String foundBy) {
    private static final int RATE = 200;

    static MatrixCell of(String workload, String faults, int seconds, long seed) {
        return new MatrixCell(workload, faults, seconds, seed, 3, ClientLibrary.STUBS, false, "");
    }

    /** Returns a variant that passes stale reads off as linearizable ones, and so must fail. */
    MatrixCell withStaleAsLinearizable() {
        return new MatrixCell(
                workload, faults, seconds, seed, nodes, library, true, "linearizability|certificate|session");
    }

    /** Returns a variant for a faulty server, which one of these checkers must detect. */
    MatrixCell foundBy(String checkers) {
        return new MatrixCell(workload, faults, seconds, seed, nodes, library, staleAsLinearizable, checkers);
    }

    MatrixCell withNodes(int count) {
        return new MatrixCell(workload, faults, seconds, seed, count, library, staleAsLinearizable, foundBy);
    }

    MatrixCell withDriver(ClientLibrary other) {
        return new MatrixCell(workload, faults, seconds, seed, nodes, other, staleAsLinearizable, foundBy);
    }

    public TestOptions options(ServerKind server, Path results) {
        return new TestOptions(
                workload,
                FaultKind.parse(faults),
                Duration.ofSeconds(seconds),
                seed,
                nodes,
                RATE,
                library,
                server,
                staleAsLinearizable,
                results);
    }

    /** Returns whether these are the results that this test expects. */
    public boolean isMetBy(List<CheckResult> results) {
        if (foundBy.isEmpty()) {
            return results.stream().allMatch(result -> result.verdict() == Verdict.VALID);
        }
        List<String> objectors = results.stream()
                .filter(result -> result.verdict() == Verdict.INVALID)
                .map(CheckResult::checker)
                .toList();
        return !objectors.isEmpty() && objectors.stream().allMatch(checker -> checker.matches(foundBy));
    }

    @Override
    public String toString() {
        return workload + " under " + faults + (nodes == 3 ? "" : " on " + nodes + " nodes")
                + (staleAsLinearizable ? ", with stale reads as a control" : "");
    }
}
