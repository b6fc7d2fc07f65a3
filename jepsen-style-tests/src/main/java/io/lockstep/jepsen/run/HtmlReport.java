package io.lockstep.jepsen.run;

import io.lockstep.charts.HtmlPage;
import io.lockstep.charts.HtmlPage.Term;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The report of a run, as a self-contained HTML page. */
final class HtmlReport {
    private static final int PROBLEMS_SHOWN = 8;
    private static final List<Term> TERMS = List.of(
            new Term("checker", "A program that searches the recorded run for violations of one guarantee."),
            new Term(
                    "certificate",
                    "The checker that sorts all operations by their revisions, and verifies that this order is linearizable."),
            new Term("verdict", "Valid: no violation was found. Invalid: one was. Unknown: the run proves too little."),
            new Term(
                    "node, process",
                    "A node (n1, n2, …) is a server. A process is a client that sends one operation at a time."),
            new Term("failed", "The operation certainly had no effect."),
            new Term("outcome unknown", "The operation may or may not have taken effect, as after a timeout."),
            new Term("proven effect", "The test verified both that the fault happened and that it was undone."),
            new Term("recovery", "The time from the end of a fault until every node has acknowledged a write."),
            new Term(
                    "term",
                    "The number of an election. Two nodes may claim to lead at once, but never in the same term of one cluster."),
            new Term(
                    "linearizable",
                    "Each operation seems to happen at one instant between its request and its response."),
            new Term("staleness", "The age of the oldest acknowledged write that a response misses."),
            new Term(
                    "median, p99",
                    "Half of the answered operations took at most the median, and 99 % at most the p99."));

    private final RunResult runResult;
    private final ReportCharts charts;
    private final HtmlPage page;

    private HtmlReport(RunResult runResult) {
        this.runResult = runResult;
        this.charts = new ReportCharts(runResult);
        this.page =
                new HtmlPage(runResult.verdict() + ": " + runResult.options().title());
    }

    static String of(RunResult runResult) {
        return new HtmlReport(runResult).write();
    }

    private String write() {
        head();
        trade();
        totals();
        objections();
        course();
        page.terms(TERMS);
        tables();
        return page.end();
    }

    private void head() {
        page.headline(runResult.options().workload() + " on "
                + runResult.options().server().name() + ": "
                + runResult.verdict().name().toLowerCase(Locale.ROOT));
        switch (runResult.verdict()) {
            case VALID ->
                page.paragraph("The checkers found no violation. Their table below says what each one checked.");
            case INVALID -> page.notice("A checker found a violation. The details are below.");
            case UNKNOWN -> page.notice("This run is inconclusive. The reasons are below.");
        }
        noticeOfSelfTest();
    }

    private void trade() {
        ConsistencyTradeoffTable tradeoff = new ConsistencyTradeoffTable(runResult);
        page.section(
                "The trade-off: availability or consistency",
                "A stale read uses the node's own copy (replication), so it is answered in a partition, but may be old."
                        + " A linearizable read and a write need a majority (synchronisation), so a node that is cut off can't serve them.");
        page.paragraph(tradeoff.introduction());
        Map<String, List<List<String>>> tables = new LinkedHashMap<>();
        tradeoff.sides()
                .forEach((side, rows) -> tables.put(
                        side,
                        Stream.concat(Stream.of(ConsistencyTradeoffTable.headings("call")), rows.stream())
                                .toList()));
        page.tables(tables).paragraph(ConsistencyTradeoffTable.LEGEND);
    }

    private void totals() {
        List<FaultRecord> faults = runResult.faults();
        long effective = faults.stream().filter(FaultRecord::effective).count();
        page.tiles(List.of(
                new HtmlPage.Tile(count(runResult.history().size()), "operations in " + measuredSeconds() + " s"),
                new HtmlPage.Tile(share(Outcome.OK), "of them answered"),
                new HtmlPage.Tile(share(Outcome.UNKNOWN), "with an unknown outcome"),
                new HtmlPage.Tile(effective + " of " + faults.size(), "faults with a proven effect"),
                slowestRecovery(faults)));
        page.verbatim(runResult.options().command());
    }

    private void noticeOfSelfTest() {
        if (runResult.options().staleAsLinearizable()) {
            page.notice(
                    "This run tests the checkers: stale reads were judged as linearizable, which the store does not promise.");
        }
    }

    /** Faults and recoveries can make a run much longer than planned. */
    private long measuredSeconds() {
        long last = runResult.history().stream()
                .mapToLong(Operation::invokedNanos)
                .max()
                .orElse(runResult.originNanos());
        return Math.round((last - runResult.originNanos()) / 1e9);
    }

    private static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    private String share(Outcome wanted) {
        List<Operation> history = runResult.history();
        long found = history.stream()
                .filter(operation -> operation.outcome() == wanted)
                .count();
        return history.isEmpty() ? "–" : String.format(Locale.ROOT, "%.1f %%", 100.0 * found / history.size());
    }

    private static HtmlPage.Tile slowestRecovery(List<FaultRecord> faults) {
        if (faults.stream().anyMatch(fault -> fault.recoveryMillis() < 0)) {
            return new HtmlPage.Tile("no recovery", "within the time limit, at least once");
        }
        String slowest =
                faults.stream().filter(FaultRecord::effective).mapToLong(FaultRecord::recoveryMillis).max().stream()
                        .mapToObj(millis -> String.format(Locale.ROOT, "%.1f s", millis / 1e3))
                        .findFirst()
                        .orElse("–");
        return new HtmlPage.Tile(slowest, "slowest recovery");
    }

    /** Lists the problems, worst first, with a chart of the first one that can be drawn. */
    private void objections() {
        List<CheckResult> bad = new ArrayList<>(runResult.results().stream()
                .filter(result -> result.verdict() != Verdict.VALID)
                .toList());
        if (bad.isEmpty()) {
            return;
        }
        bad.sort((one, other) -> other.verdict().compareTo(one.verdict()));
        page.section("What is wrong", "");
        new ProblemChart(runResult).figure(bad).ifPresent(figure -> page.figure(figure.chart(), figure.caption()));
        for (CheckResult result : bad) {
            page.paragraph(result.checker() + ": " + result.verdict() + ", " + result.summary());
            result.problems().stream().limit(PROBLEMS_SHOWN).forEach(page::verbatim);
            int more = result.problems().size() - PROBLEMS_SHOWN;
            if (more > 0) {
                page.paragraph("And " + more + " more, in report.txt next to this page.");
            }
        }
    }

    private void course() {
        page.section(
                "What happened",
                runResult.faults().stream().anyMatch(FaultRecord::effective)
                        ? "The shaded areas are the faults with a proven effect."
                        : "No fault had a proven effect.");
        page.figure(
                "Operations and latency",
                charts.clients(),
                "Answered and failed operations by the time they were sent, and the latency of the answered ones.");
        page.figure(
                "State of the nodes",
                charts.states(),
                "The role and the term that each node reported, polled four times a second. A node counts as down"
                        + " until its first response. A partitioned node still answers clients.");
        charts.staleness()
                .ifPresent(chart -> page.figure(
                        chart,
                        "The stalest response in each half second: the member's bound (proven), and what"
                                + " the clients measured (true). The true line must not be above the proven one"
                                + " while the clocks stay within --max-clock-drift."));
    }

    private void tables() {
        page.section("All figures", "");
        List<List<String>> verdicts = new ArrayList<>();
        verdicts.add(List.of("checker", "verdict", "what was checked"));
        runResult
                .results()
                .forEach(result ->
                        verdicts.add(List.of(result.checker(), result.verdict().name(), result.summary())));
        page.texts("Checkers", verdicts);
        List<List<String>> actions = new ArrayList<>();
        actions.add(List.of("operation", "ok", "failed", "unknown"));
        TextReport.byAction(runResult.history())
                .forEach((name, counts) -> actions.add(List.of(
                        name,
                        count(counts.getOrDefault(Outcome.OK, 0)),
                        count(counts.getOrDefault(Outcome.FAIL, 0)),
                        count(counts.getOrDefault(Outcome.UNKNOWN, 0)))));
        page.table("Operations of the whole run, at all nodes", actions);
        Map<String, String> faults = new LinkedHashMap<>();
        for (FaultRecord fault : runResult.faults()) {
            faults.merge(
                    String.format(Locale.ROOT, "%.1f s", (fault.beganNanos() - runResult.originNanos()) / 1e9),
                    fault.kind().label() + ", " + fault.detail() + (fault.effective() ? "" : ", EFFECT NOT PROVEN"),
                    (first, second) -> first + "; " + second);
        }
        if (!faults.isEmpty()) {
            page.facts("Faults", faults);
        }
    }
}
