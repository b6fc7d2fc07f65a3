package io.lockstep.jepsen.matrix;

import com.google.gson.Gson;
import io.lockstep.harness.process.Shell;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.run.RunResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.util.List;

/**
 * The result of one test, saved as one line of JSON. So the names of the components must not change.
 *
 * @param faults how many faults had a verified effect
 * @param why the first problem, or empty if the test is valid
 * @param date the day of the run
 * @param commit the git commit that was tested
 */
public record CellResult(
        String workload,
        String nemesis,
        long seed,
        Verdict verdict,
        int operations,
        int faults,
        String command,
        String why,
        String date,
        String commit) {
    private static final Gson GSON = new Gson();
    /** The system property in which the {@code kv} script passes its own path. */
    private static final String LAUNCHER = "kv.launcher";

    static CellResult of(MatrixCell cell, RunResult runResult) {
        return new CellResult(
                cell.workload(),
                cell.faults(),
                cell.seed(),
                runResult.verdict(),
                runResult.history().size(),
                (int) runResult.faults().stream().filter(FaultRecord::effective).count(),
                runResult.options().command(),
                runResult.results().stream()
                        .filter(result -> result.verdict() != Verdict.VALID)
                        .flatMap(result -> result.problems().stream().map(problem -> result.checker() + ": " + problem))
                        .findFirst()
                        .orElse(""),
                LocalDate.now().toString(),
                testedCommit());
    }

    /** Returns the result of a test that could not run. */
    static CellResult broken(MatrixCell cell, String why) {
        return new CellResult(
                cell.workload(),
                cell.faults(),
                cell.seed(),
                Verdict.UNKNOWN,
                0,
                0,
                cell.toString(),
                why,
                LocalDate.now().toString(),
                testedCommit());
    }

    /** Returns the output of {@code git describe}, with a + after local changes. It is empty outside a repository. */
    private static String testedCommit() {
        Path launcher = Path.of(System.getProperty(LAUNCHER, "kv")).toAbsolutePath();
        Shell.Result git =
                Shell.attempt("git", "-C", String.valueOf(launcher.getParent()), "describe", "--always", "--dirty=+");
        return git.ok() ? git.output().substring(git.output().lastIndexOf('\n') + 1) : ""; // warnings come first
    }

    void addTo(Path file) throws IOException {
        Files.writeString(file, GSON.toJson(this) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Reads a results file. A missing file has no results. */
    public static List<CellResult> read(Path file) throws IOException {
        return Files.exists(file)
                ? Files.readAllLines(file).stream()
                        .map(line -> GSON.fromJson(line, CellResult.class))
                        .toList()
                : List.of();
    }
}
