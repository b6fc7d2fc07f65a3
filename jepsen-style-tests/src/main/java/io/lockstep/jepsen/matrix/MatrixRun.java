package io.lockstep.jepsen.matrix;

import io.lockstep.harness.process.KeptFiles;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.run.Outcomes;
import io.lockstep.jepsen.run.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Runs cells and keeps what came of them.
 *
 * @param results the folder of the runs, and of the file with the results
 * @param progress told a line for each test, for a person
 */
public record MatrixRun(ServerKind server, Path results, Consumer<String> progress) {
    private static final String FILE = "results.jsonl";

    /** @param asItMust false also if it could not be carried out */
    public record Ran(Result result, boolean asItMust) {}

    public static Path fileIn(Path results) {
        return results.resolve(FILE);
    }

    /** A test that breaks is a result too; only a results file that can't be written is an error. */
    public Ran run(Cell cell) throws IOException {
        KeptFiles.folder(results);
        KeptFiles.handOver(fileIn(results));
        long began = System.nanoTime();
        Result result;
        boolean asItMust = false;
        try {
            Outcomes outcomes = TestRun.run(cell.options(server, results), line -> {});
            result = Result.of(cell, outcomes);
            asItMust = cell.isMetBy(outcomes.results());
        } catch (IOException | IllegalStateException e) {
            result = Result.broken(cell, String.valueOf(e.getMessage()));
        }
        result.addTo(fileIn(results));
        progress.accept(String.format(
                "%-8s %-10s %-46s %6d operations %2d faults %4.0f s%s",
                asItMust ? result.verdict() : result.verdict() + "!",
                cell.workload(),
                cell.faults(),
                result.operations(),
                result.faults(),
                (System.nanoTime() - began) / 1e9,
                asItMust
                        ? ""
                        : "\n         " + result.why().lines().findFirst().orElse("") + "\n         again: "
                                + result.command()));
        return new Ran(result, asItMust);
    }
}
