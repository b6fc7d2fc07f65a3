package io.lockstep.lab;

import io.lockstep.charts.HtmlPage;
import io.lockstep.charts.ShadedBand;
import io.lockstep.lab.LabResults.ReadFigures;
import io.lockstep.lab.LabResults.WriteFigures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Renders a run as a self-contained HTML page. */
final class LabPage {
    private final LabResults results;
    private final LabCharts charts;
    private final ChartCaptions captions;
    private final HtmlPage page = new HtmlPage("Lockstep lab: replication against synchronisation");

    private LabPage(LabResults results) {
        this.results = results;
        this.charts = new LabCharts(results);
        this.captions = new ChartCaptions(results);
    }

    static String of(LabResults results) {
        return new LabPage(results).write();
    }

    private String write() {
        head();
        notices();
        tiles();
        guide();
        availability();
        latency();
        staleness();
        writes();
        shop();
        tables();
        method();
        return page.end();
    }

    private void head() {
        page.headline("Replication against synchronisation");
        page.paragraph(PageExplanations.TRADE_OFF);
        page.paragraph(captions.overview());
    }

    private void notices() {
        RunVerdict verdict = RunVerdict.of(results);
        if (!verdict.violations().isEmpty()) {
            page.notice("The cluster broke a guarantee: " + String.join("; ", verdict.violations()) + ".");
        }
        if (!verdict.gaps().isEmpty()) {
            page.notice("This run is incomplete. Not measured: " + String.join("; ", verdict.gaps()) + ".");
        }
        verdict.doubts().forEach(page::notice);
        if (results.circumstances().inProcess()) {
            page.notice("The three members ran in one process, which only simulates faults. As root and without"
                    + " --in-process, each member gets its own process and network namespace.");
        }
    }

    private void tiles() {
        List<HtmlPage.Tile> tiles = new ArrayList<>();
        ReadFigures stale = results.read(ConsistencyOrAckLevel.STALE);
        if (results.hasMinority()) {
            tiles.add(new HtmlPage.Tile(
                    NumberFormatter.percent(stale.minority()) + " / "
                            + NumberFormatter.percent(results.read(ConsistencyOrAckLevel.LINEARIZABLE)
                                    .minority()),
                    "of stale / linearizable reads answered in the minority"));
        }
        stale.stalestProven()
                .ifPresent(stalest -> tiles.add(new HtmlPage.Tile(
                        NumberFormatter.millis(stalest.x()),
                        "true staleness of the stalest proven read; it proved "
                                + NumberFormatter.millis(stalest.y()))));
        if (results.proof().compared() > 0) {
            tiles.add(new HtmlPage.Tile(
                    NumberFormatter.count(results.proof().violations()) + " of "
                            + NumberFormatter.count(results.proof().compared()),
                    "responses were staler than they had proven"));
        }
        tiles.add(new HtmlPage.Tile(
                ConsistencyOrAckLevel.writes().stream()
                        .map(level -> NumberFormatter.count(results.write(level).lost()))
                        .collect(Collectors.joining(" / ")),
                "acknowledged writes lost: accepted / quorum / all"));
        if (results.hasShop()) {
            tiles.add(new HtmlPage.Tile(
                    NumberFormatter.count(results.shop().staleReads().oversold()) + " / "
                            + NumberFormatter.count(
                                    results.shop().transactions().oversold()),
                    "items oversold by stale reads / by transactions"));
        }
        page.tiles(tiles);
    }

    private void guide() {
        page.section(
                "What to choose",
                "Keep the defaults unless a row describes your case. If a write depends on what you read, use a"
                        + " transaction, whatever the level of the read. The last three columns are from this run.");
        page.texts("Reads", PageExplanations.choices(results, ConsistencyOrAckLevel.reads()));
        page.texts("Writes", PageExplanations.choices(results, ConsistencyOrAckLevel.writes()));
        page.terms(PageExplanations.TERMS);
    }

    private void availability() {
        page.section(
                "Which calls were answered",
                "Each client calls one member, " + OpenLoopLoadGenerator.CALLS_PER_SECOND
                        + " times a second at each level. A call fails if it is refused or takes more than a second.");
        IntStream.rangeClosed(1, LabCluster.NODES)
                .boxed()
                .sorted(Comparator.comparing(node -> node != results.cutOffNode()))
                .forEach(node -> page.figure(charts.responses(node), captions.member(node)));
        captions.standstill().ifPresent(page::paragraph);
    }

    private void latency() {
        page.section(
                "How long they took",
                "Only answered calls count, at all members together. The axes of latency are logarithmic.");
        page.figure("Latency of each level", charts.latencies(), "Each bar runs from the median to the p99.");
        page.figure(
                "Reads over time",
                charts.latencyOverTime(ConsistencyOrAckLevel.reads()),
                "A line has a gap where no call was answered.");
        page.figure(
                "Writes over time", charts.latencyOverTime(ConsistencyOrAckLevel.writes()), captions.writesOverTime());
    }

    private void staleness() {
        page.section(
                "How stale the responses were",
                "The lab knows every acknowledged write, so it can compare what a response proved with what it truly missed.");
        page.figure("Stale reads at each member", charts.staleness(), captions.staleness());
        page.figure(
                charts.proof(), "Each point is a response, and none may lie in the shaded half. " + captions.proof());
    }

    private void writes() {
        if (results.writes().stream().allMatch(write -> write.lost() == LabResults.UNKNOWN)) {
            return;
        }
        page.section(
                "Which writes were lost",
                "Each write has its own key. At the end, a linearizable read looked for every key.");
        page.figure(charts.losses(), captions.losses());
    }

    private void shop() {
        if (results.hasShop()) {
            page.section(
                    "The shop", "After the workload, a shop sold the same stock twice: with and without transactions.");
            page.figure(charts.shop(), captions.shop());
        }
    }

    private void tables() {
        page.section("All figures", "");
        List<List<String>> reads = new ArrayList<>();
        reads.add(List.of(
                "",
                "answered",
                "",
                "in the minority",
                "median",
                "p99",
                "median, faults",
                "p99, faults",
                "stalest, true",
                "stalest, proven",
                "promise broken"));
        for (ReadFigures each : results.reads()) {
            reads.add(List.of(
                    each.level().label(),
                    ChartCaptions.of(each.all()),
                    NumberFormatter.percent(each.all()),
                    ChartCaptions.of(each.minority()),
                    NumberFormatter.millis(each.healthy().medianMillis()),
                    NumberFormatter.millis(each.healthy().p99Millis()),
                    NumberFormatter.millis(each.faulty().medianMillis()),
                    NumberFormatter.millis(each.faulty().p99Millis()),
                    NumberFormatter.millis(each.maxTrueMillis()),
                    NumberFormatter.millis(each.maxProvenMillis()),
                    NumberFormatter.count(each.broken())));
        }
        page.table("Reads", reads);
        List<List<String>> writes = new ArrayList<>();
        writes.add(List.of(
                "",
                "acknowledged",
                "",
                "in the minority",
                "median",
                "p99",
                "median, faults",
                "p99, faults",
                "lost",
                "failed, but stored",
                "named a silent member"));
        for (WriteFigures each : results.writes()) {
            writes.add(List.of(
                    each.level().label(),
                    ChartCaptions.of(each.all()),
                    NumberFormatter.percent(each.all()),
                    ChartCaptions.of(each.minority()),
                    NumberFormatter.millis(each.healthy().medianMillis()),
                    NumberFormatter.millis(each.healthy().p99Millis()),
                    NumberFormatter.millis(each.faulty().medianMillis()),
                    NumberFormatter.millis(each.faulty().p99Millis()),
                    NumberFormatter.count(each.lost()),
                    NumberFormatter.count(each.unacknowledgedFound()),
                    NumberFormatter.count(each.namedMissing())));
        }
        page.table("Writes", writes);
    }

    private void method() {
        page.section("How it was measured", "");
        page.list(PageExplanations.METHOD);
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("command", results.circumstances().command());
        facts.putAll(results.circumstances().facts());
        for (InjectedFault fault : results.faults()) {
            Optional<ShadedBand> band = results.bands().stream()
                    .filter(each -> each.label().startsWith(fault.kind().label()))
                    .findFirst();
            band.ifPresent(each -> facts.put(
                    fault.kind().label(),
                    String.format(Locale.ROOT, "n%d, from %.1f s to %.1f s", fault.node(), each.from(), each.to())));
        }
        page.facts("This run", facts);
    }
}
