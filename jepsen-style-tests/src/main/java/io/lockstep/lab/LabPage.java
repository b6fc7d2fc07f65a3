package io.lockstep.lab;

import io.lockstep.lab.LabRun.ReadFigures;
import io.lockstep.lab.LabRun.WriteFigures;
import io.lockstep.lab.chart.Band;
import io.lockstep.lab.chart.Page;
import io.lockstep.lab.chart.Point;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Renders a run as a self-contained HTML page, with inline SVG and CSS and no script. */
final class LabPage {
    private final LabRun run;
    private final Charts charts;
    private final Captions captions;
    private final Page page = new Page("Lockstep lab: replication against synchronisation");

    private LabPage(LabRun run) {
        this.run = run;
        this.charts = new Charts(run);
        this.captions = new Captions(run);
    }

    static String of(LabRun run) {
        return new LabPage(run).write();
    }

    private String write() {
        head();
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
        page.paragraph("One cluster of three members, the same workload at each point of the dial at once, "
                + Math.round(run.seconds()) + " seconds, three faults. " + captions.lesson());
        if (run.circumstances().inProcess()) {
            page.notice("This run had no root: the three members ran in one process, and the partition was made by the"
                    + " program itself, not by the network. Run it as root for processes and hosts of their own.");
        }
        if (!run.circumstances().gaps().isEmpty()) {
            page.notice("Not measured, since the machine was too busy or a member did not come back: "
                    + String.join("; ", run.circumstances().gaps()) + ".");
        }
        List<Page.Tile> tiles = new ArrayList<>();
        ReadFigures stale = run.read(Setting.STALE);
        tiles.add(new Page.Tile(
                Numbers.percent(stale.minority()) + " / "
                        + Numbers.percent(run.read(Setting.LINEARIZABLE).minority()),
                "of stale / linearizable reads answered in the minority"));
        Optional<Point> stalest = stale.stalestProven();
        tiles.add(new Page.Tile(
                Numbers.millis(stalest.map(Point::x).orElse(0.0)),
                "behind was the stalest answer with a proof; it had proven "
                        + Numbers.millis(stalest.map(Point::y).orElse(0.0))));
        tiles.add(new Page.Tile(
                Numbers.count(run.proof().violations()) + " of "
                        + Numbers.count(run.proof().compared()),
                "answers were staler than they had proven"));
        tiles.add(new Page.Tile(
                Setting.writes().stream()
                        .map(setting -> Numbers.count(run.write(setting).lost()))
                        .reduce((a, b) -> a + " / " + b)
                        .orElse(""),
                "acknowledged writes lost: accepted / quorum / all"));
        tiles.add(new Page.Tile(
                Numbers.count(run.shop().staleReads().oversold()) + " / "
                        + Numbers.count(run.shop().transactions().oversold()),
                "items oversold by stale reads / by transactions"));
        page.tiles(tiles);
    }

    private void availability() {
        page.section(
                "Who was answered",
                "Each client asks one member only, 20 times a second at each setting, and gives up after"
                        + " one second. The shaded stretches are the faults.");
        int alone = run.cutOffNode();
        page.figure(heading(alone), charts.answers(alone), captions.minority());
        for (int node = 1; node <= Stage.NODES; node++) {
            if (node != alone) {
                page.figure(heading(node), charts.answers(node), captions.member(node));
            }
        }
        page.paragraph(captions.standstill());
    }

    private String heading(int node) {
        String story = charts.story(node);
        return "Clients of n" + node + (story.isEmpty() ? "" : " (" + story + ")");
    }

    private void latency() {
        page.section("How long it took", "");
        page.figure("Latency at each point of the dial", charts.latencies(), captions.latencies());
        page.figure(
                "Reads over time, at all members",
                charts.latencyOverTime("read-latency", "Latency of reads over time", Setting.reads()),
                captions.readsOverTime());
        page.figure(
                "Writes over time, at all members",
                charts.latencyOverTime("write-latency", "Latency of writes over time", Setting.writes()),
                captions.writesOverTime());
    }

    private void staleness() {
        page.section(
                "How stale the answers were",
                "An answer is as stale as the oldest acknowledged write that it misses. Each"
                        + " answer also says what the member can prove: that it misses nothing older than that.");
        page.figure(
                "Stale reads at each member: the stalest answer of each bin", charts.staleness(), captions.staleness());
        page.figure("Every answer: what it proved against what was true", charts.proof(), captions.proof());
    }

    private void writes() {
        page.section(
                "What became of the writes",
                "Each write has a key of its own. After the last fault, and once all members had"
                        + " caught up, a linearizable read looked for every key.");
        page.figure("Acknowledged writes, by the time of sending", charts.losses(), captions.losses());
    }

    private void shop() {
        if (run.shop().equals(LabRun.ShopFigures.NONE)) {
            return;
        }
        page.section(
                "The shop",
                "Buyers at all members buy the same few things at once, twice: once in a way that is right, and"
                        + " once in a way that looks right.");
        page.figure("Items sold", charts.shop(), captions.shop());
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
        for (ReadFigures each : run.reads()) {
            reads.add(List.of(
                    each.setting().label(),
                    Captions.of(each.all()),
                    Numbers.percent(each.all()),
                    Captions.of(each.minority()),
                    Numbers.millis(each.healthy().medianMillis()),
                    Numbers.millis(each.healthy().p99Millis()),
                    Numbers.millis(each.faulty().medianMillis()),
                    Numbers.millis(each.faulty().p99Millis()),
                    Numbers.millis(each.maxTrueMillis()),
                    Numbers.millis(each.maxProvenMillis()),
                    Numbers.count(each.broken())));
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
                "failed, yet there",
                "named a member"));
        for (WriteFigures each : run.writes()) {
            writes.add(List.of(
                    each.setting().label(),
                    Captions.of(each.all()),
                    Numbers.percent(each.all()),
                    Captions.of(each.minority()),
                    Numbers.millis(each.healthy().medianMillis()),
                    Numbers.millis(each.healthy().p99Millis()),
                    Numbers.millis(each.faulty().medianMillis()),
                    Numbers.millis(each.faulty().p99Millis()),
                    Numbers.count(each.lost()),
                    Numbers.count(each.unacknowledgedFound()),
                    Numbers.count(each.namedMissing())));
        }
        page.table("Writes", writes);
    }

    private void method() {
        page.section("How it was measured", "");
        page.list(METHOD);
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("command", run.circumstances().command());
        facts.putAll(run.circumstances().facts());
        for (Fault fault : run.faults()) {
            Optional<Band> band = run.bands().stream()
                    .filter(each -> each.label().startsWith(fault.kind().label()))
                    .findFirst();
            band.ifPresent(each -> facts.put(
                    fault.kind().label(),
                    String.format(Locale.ROOT, "n%d, from %.1f s to %.1f s", fault.node(), each.from(), each.to())));
        }
        page.facts("This run", facts);
    }

    private static final List<String> METHOD = List.of(
            "All times are of one clock, that of the process which sent every request and noted every answer.",
            "Clients send at fixed times whether they were answered or not. Latency counts from when a request was"
                    + " handed to the network until its answer was there, of calls that were answered.",
            "True staleness: the age, when a request was sent, of the oldest write that had been acknowledged with a"
                    + " revision above the answer's. An acknowledgement is noted after it arrived, so the true staleness"
                    + " may be larger by what the way took. Writes as accepted have no revision and do not count.",
            "Session: the client wrote at the next member, by number, with a quorum, and asks here for that revision or"
                    + " later.",
            "Promise broken: an answer that is older than its setting allows, or than it proved.",
            "In the minority: calls to the member that was alone that had all of their second within the partition.",
            "The slow follower is one whose link to the others passes nothing for " + Faults.DOWN
                    + " and then everything for " + Faults.UP + ", again and again.");
}
