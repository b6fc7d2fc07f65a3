package io.lockstep.jepsen.matrix;

import io.lockstep.harness.process.ResultFileOwnership;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.run.RunResult;
import io.lockstep.jepsen.run.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Runs tests and saves their results.
 *
 * @param results the folder for the runs and for the results file
 * @param progress receives one readable line for each test
 */
public record MatrixRunner(ServerKind server, Path results, Consumer<String> progress) {
    private static final String FILE = "results.jsonl";

    /** @param asExpected whether the test ran and had the expected result */
    public record Ran(CellResult result, boolean asExpected) {}

    public static Path fileIn(Path results) {
        return results.resolve(FILE);
    }

    /**
     * Runs one test. A test that cannot run also gives a result; this method only throws if it can't save the result.
     */
    public Ran run(MatrixCell cell) throws IOException {
        ResultFileOwnership.folder(results);
        ResultFileOwnership.chownAtExit(fileIn(results));
        long began = System.nanoTime();
        CellResult result;
        boolean asExpected = false;
        try {
            RunResult runResult = TestRun.run(cell.options(server, results), line -> {});
            result = CellResult.of(cell, runResult);
            asExpected = cell.isMetBy(runResult.results());
        } catch (IOException | IllegalStateException e) {
            result = CellResult.broken(cell, String.valueOf(e.getMessage()));
        }
        result.addTo(fileIn(results));
        progress.accept(String.format(
                "%-8s %-10s %-46s %6d operations %2d faults %4.0f s%s",
                asExpected ? result.verdict() : result.verdict() + "!",
                cell.workload(),
                cell.faults(),
                result.operations(),
                result.faults(),
                (System.nanoTime() - began) / 1e9,
                asExpected
                        ? ""
                        : "\n         " + result.why().lines().findFirst().orElse("") + "\n         again: "
                                + result.command()));
        return new Ran(result, asExpected);
    }
}
