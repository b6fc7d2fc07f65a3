package io.lockstep.jepsen.matrix;

import io.lockstep.jepsen.check.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Sums up results as Markdown tables, by workload and by faults. */
public final class ResultSummary {
    private static final String ROW = "| %s | %s | %s | %s | %s | %s | %s | %s |%n";

    private ResultSummary() {}

    public static String of(List<CellResult> results) {
        return table("workload", results, CellResult::workload)
                + System.lineSeparator()
                + table("faults", results, CellResult::nemesis)
                + missing(results)
                + rest(results);
    }

    private static String missing(List<CellResult> results) {
        Map<String, String> workloads = new TreeMap<>();
        for (MatrixCell cell : FaultMatrix.missingIn(results)) {
            workloads.merge(cell.faults(), cell.workload(), (before, next) -> before + ", " + next);
        }
        if (workloads.isEmpty()) {
            return String.format("%nEvery workload was run under every group of faults.%n");
        }
        StringBuilder text =
                new StringBuilder(String.format("%nWorkloads that have not run yet, by group of faults:%n"));
        workloads.forEach((group, names) -> text.append(String.format("- %s: %s%n", group, names)));
        return text.toString();
    }

    private static String table(String name, List<CellResult> results, Function<CellResult, String> column) {
        Map<String, List<CellResult>> rows = new TreeMap<>();
        results.forEach(result -> rows.computeIfAbsent(column.apply(result), row -> new ArrayList<>())
                .add(result));
        StringBuilder table = new StringBuilder();
        table.append(String.format(ROW, name, "runs", "seeds", "operations", "faults", "valid", "unknown", "invalid"));
        table.append(String.format(ROW, "---", "--:", "---", "--:", "--:", "--:", "--:", "--:"));
        rows.forEach((row, ofRow) -> table.append(row(row, ofRow)));
        return table.append(row("**all**", results)).toString();
    }

    private static String row(String name, List<CellResult> results) {
        return String.format(
                ROW,
                name,
                results.size(),
                seeds(results),
                String.format(
                        Locale.ROOT,
                        "%,d",
                        results.stream().mapToInt(CellResult::operations).sum()),
                results.stream().mapToInt(CellResult::faults).sum(),
                count(results, Verdict.VALID),
                count(results, Verdict.UNKNOWN),
                count(results, Verdict.INVALID));
    }

    private static String seeds(List<CellResult> results) {
        LongSummaryStatistics seeds =
                results.stream().mapToLong(CellResult::seed).summaryStatistics();
        return results.isEmpty() ? "none" : seeds.getMin() + " to " + seeds.getMax();
    }

    private static long count(List<CellResult> results, Verdict verdict) {
        return results.stream().filter(result -> result.verdict() == verdict).count();
    }

    private static String rest(List<CellResult> results) {
        StringBuilder rest = new StringBuilder();
        for (CellResult result : results) {
            if (result.verdict() != Verdict.VALID) {
                rest.append(String.format(
                        "%n%s: `%s`%n    %s%n",
                        result.verdict(),
                        result.command(),
                        result.why().lines().findFirst().orElse("")));
            }
        }
        return rest.toString();
    }
}
