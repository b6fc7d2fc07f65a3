package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.lab.chart.Page;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The report of a run, as a self-contained HTML page. */
final class RunPage {
    private static final int PROBLEMS_SHOWN = 8;

    private final Outcomes outcomes;
    private final RunCharts charts;
    private final Page page;

    private RunPage(Outcomes outcomes) {
        this.outcomes = outcomes;
        this.charts = new RunCharts(outcomes);
        this.page = new Page(outcomes.verdict() + ": " + outcomes.options().title());
    }

    static String of(Outcomes outcomes) {
        return new RunPage(outcomes).write();
    }

    private String write() {
        head();
        objections();
        course();
        tables();
        return page.end();
    }

    private void head() {
        page.headline(outcomes.options().workload() + " on "
                + outcomes.options().server().name() + ": "
                + outcomes.verdict().name().toLowerCase(Locale.ROOT));
        page.paragraph(
                switch (outcomes.verdict()) {
                    case VALID -> "Every answer that the clients got is consistent with the store's guarantees.";
                    case INVALID -> "The store broke one of its guarantees. The details are below.";
                    case UNKNOWN -> "This run is inconclusive. The reasons are below.";
                });
        List<FaultRecord> faults = outcomes.faults();
        long effective = faults.stream().filter(FaultRecord::effective).count();
        page.tiles(List.of(
                new Page.Tile(
                        count(outcomes.history().size()),
                        "operations in " + outcomes.options().time().toSeconds() + " s"),
                new Page.Tile(share(Outcome.OK), "of them answered"),
                new Page.Tile(share(Outcome.UNKNOWN), "with an unknown outcome"),
                new Page.Tile(effective + " of " + faults.size(), "faults with a proven effect"),
                new Page.Tile(slowestRecovery(faults), "was the slowest recovery")));
        page.verbatim(outcomes.options().command());
    }

    private static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    private String share(Outcome wanted) {
        List<Operation> history = outcomes.history();
        long found = history.stream()
                .filter(operation -> operation.outcome() == wanted)
                .count();
        return history.isEmpty() ? "–" : String.format(Locale.ROOT, "%.1f %%", 100.0 * found / history.size());
    }

    private static String slowestRecovery(List<FaultRecord> faults) {
        if (faults.stream().anyMatch(fault -> fault.recoveryMillis() < 0)) {
            return "none";
        }
        return faults.stream().mapToLong(FaultRecord::recoveryMillis).max().stream()
                .mapToObj(millis -> String.format(Locale.ROOT, "%.1f s", millis / 1e3))
                .findFirst()
                .orElse("–");
    }

    /** Lists the problems, worst first, with a chart of the first one that can be drawn. */
    private void objections() {
        List<CheckResult> bad = new ArrayList<>(outcomes.results().stream()
                .filter(result -> result.verdict() != Verdict.VALID)
                .toList());
        if (bad.isEmpty()) {
            return;
        }
        bad.sort((one, other) -> other.verdict().compareTo(one.verdict()));
        page.section("What is wrong", "");
        charts.objection(bad)
                .ifPresent(objection -> page.figure("The first problem", objection.svg(), objection.caption()));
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
        page.section("What happened", "The shaded areas show when each fault was in effect.");
        page.figure(
                "Operations and latency",
                charts.clients(),
                "Answered and failed operations by the time they were sent, and the latency of the answered ones.");
        page.figure(
                "State of the nodes",
                charts.nodes(),
                "The role and the term that each node reported, polled four times a second. A node counts as down"
                        + " until its first answer. A partitioned node still answers clients.");
        charts.staleness()
                .ifPresent(svg -> page.figure(
                        "Staleness of reads",
                        svg,
                        "The stalest answer in each half second: the member's bound (proven), and what"
                                + " the clients measured (true). The true line must never be above the proven one."));
    }

    private void tables() {
        page.section("All figures", "");
        List<List<String>> verdicts = new ArrayList<>();
        verdicts.add(List.of("checker", "verdict", "what was checked"));
        outcomes.results()
                .forEach(result ->
                        verdicts.add(List.of(result.checker(), result.verdict().name(), result.summary())));
        page.texts("Checkers", verdicts);
        List<List<String>> actions = new ArrayList<>();
        actions.add(List.of("operation", "ok", "failed", "unknown"));
        Report.byAction(outcomes.history())
                .forEach((name, counts) -> actions.add(List.of(
                        name,
                        count(counts.getOrDefault(Outcome.OK, 0)),
                        count(counts.getOrDefault(Outcome.FAIL, 0)),
                        count(counts.getOrDefault(Outcome.UNKNOWN, 0)))));
        page.table("Operations", actions);
        Map<String, String> faults = new LinkedHashMap<>();
        for (FaultRecord fault : outcomes.faults()) {
            faults.put(
                    String.format(Locale.ROOT, "%.1f s", (fault.beganNanos() - outcomes.originNanos()) / 1e9),
                    fault.kind().label() + ", " + fault.detail() + (fault.effective() ? "" : ", WITHOUT EFFECT"));
        }
        if (!faults.isEmpty()) {
            page.facts("Faults", faults);
        }
    }
}
