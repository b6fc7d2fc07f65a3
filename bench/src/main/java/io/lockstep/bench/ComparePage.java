package io.lockstep.bench;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Comparison.Measured;
import io.lockstep.bench.compare.Comparison.Pair;
import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.lab.chart.CurveChart;
import io.lockstep.lab.chart.CurveChart.Axis;
import io.lockstep.lab.chart.CurveChart.Curve;
import io.lockstep.lab.chart.Mark;
import io.lockstep.lab.chart.Page;
import io.lockstep.lab.chart.Point;
import io.lockstep.lab.chart.Scale;
import io.lockstep.lab.chart.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Renders a comparison as a self-contained HTML page. The charts show medians over all pairs. */
final class ComparePage {
    private static final List<String> PERCENTILES = List.of("p50", "p95", "p99", "p99.9", "max");
    private static final double LOWEST_MILLIS = 0.1;

    private final List<Pair> pairs;
    private final Comparison.@Nullable Run ceiling;

    private ComparePage(List<Pair> pairs, Comparison.@Nullable Run ceiling) {
        this.pairs = pairs;
        this.ceiling = ceiling;
    }

    /** @param ratios the ratios computed from {@code pairs} */
    static String of(
            Machine machine, List<CompareTable.Ratio> ratios, List<Pair> pairs, Comparison.@Nullable Run ceiling) {
        return new ComparePage(pairs, ceiling).write(machine, ratios);
    }

    private String write(Machine machine, List<CompareTable.Ratio> ratios) {
        String subject = pairs.get(0).subject().system();
        String peer = pairs.get(0).peer().system();
        Page page = new Page(subject + " and " + peer);
        page.headline(subject + " beside " + peer);
        page.paragraph("Three members each, in turn, on one machine: " + machine.cores() + " cores, " + machine.system()
                + ", " + machine.java() + ", " + machine.date()
                + ". Only ratios within one run mean something; absolute figures do not travel.");
        page.table(subject + " / " + peer + ", over " + pairs.size() + " pairs", rows(ratios));
        List<Measured> loads = pairs.get(0).subject().measured();
        for (String mix :
                loads.stream().map(each -> each.load().mix()).distinct().toList()) {
            List<Integer> ofMix = new ArrayList<>();
            for (int load = 0; load < loads.size(); load++) {
                if (loads.get(load).load().mix().equals(mix)) {
                    ofMix.add(load);
                }
            }
            page.section(mix, "");
            if (loads.get(ofMix.get(0)).load().ratePerSecond() == 0) {
                page.figure(
                        "Throughput and latency",
                        throughput(mix, ofMix),
                        "Each point is a number of clients. Further right and further down is better.");
            }
            for (int load : ofMix) {
                LoadResult result = loads.get(load).load();
                page.figure(
                        "Latency, " + LoadSpec.pace(result.clients(), result.ratePerSecond()),
                        percentiles(mix + "-" + result.clients(), load),
                        "How long the slower calls took.");
            }
        }
        return page.end();
    }

    private static List<List<String>> rows(List<CompareTable.Ratio> ratios) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of("load", "clients", "throughput: least", "median", "greatest", "p99: median", "of null server"));
        for (CompareTable.Ratio ratio : ratios) {
            Double ofCeiling = ratio.medianOfCeiling();
            rows.add(List.of(
                    ratio.mix(),
                    LoadTable.clients(ratio.clients(), ratio.ratePerSecond()),
                    number(ratio.throughput().least()),
                    number(ratio.throughput().median()),
                    number(ratio.throughput().greatest()),
                    number(ratio.p99().median()),
                    ofCeiling == null ? "-" : String.format(Locale.ROOT, "%.0f %%", ofCeiling * 100)));
        }
        return rows;
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    /** The runs of one system. Each run contains all loads. */
    private record Side(String id, String label, Style style, List<Comparison.Run> runs) {
        double median(int load, ToDoubleFunction<LoadResult> figure) {
            return Spread.of(runs.stream()
                            .map(run -> figure.applyAsDouble(
                                    run.measured().get(load).load()))
                            .toList())
                    .median();
        }
    }

    private List<Side> sides() {
        List<Side> sides = new ArrayList<>();
        sides.add(side("subject", Pair::subject, Style.line(Style.BLUE, 2, "")));
        sides.add(side("peer", Pair::peer, Style.line(Style.VERMILLION, 2, "6 3")));
        if (ceiling != null) {
            sides.add(new Side("ceiling", "null server", Style.line(Style.GREY, 1.4, "2 3"), List.of(ceiling)));
        }
        return sides;
    }

    private Side side(String id, Function<Pair, Comparison.Run> which, Style style) {
        List<Comparison.Run> runs = pairs.stream().map(which).toList();
        return new Side(id, runs.get(0).system(), style, runs);
    }

    private String throughput(String mix, List<Integer> loads) {
        List<Curve> curves = new ArrayList<>();
        TreeSet<Double> perSecond = new TreeSet<>();
        TreeSet<Double> millis = new TreeSet<>();
        for (Side side : sides()) {
            List<Point> points = new ArrayList<>();
            List<String> notes = new ArrayList<>();
            for (int load : loads) {
                Point point = new Point(
                        side.median(load, LoadResult::perSecond),
                        side.median(load, result -> result.latencyMicros().p99() / 1e3));
                perSecond.add(point.x());
                millis.add(point.y());
                points.add(point);
                notes.add("" + side.runs().get(0).measured().get(load).load().clients());
            }
            curves.add(new Curve(new Mark.Line(side.id(), side.label(), side.style(), points, 0), notes));
        }
        return new CurveChart(
                        mix + "-throughput",
                        mix + ": throughput and p99 by number of clients",
                        new Axis("calls a second", Scale.linear(perSecond.last(), 8, Scale::plain)),
                        new Axis("p99", Scale.millis(LOWEST_MILLIS, millis.last())),
                        curves)
                .svg();
    }

    private String percentiles(String id, int load) {
        List<Curve> curves = new ArrayList<>();
        TreeSet<Double> millis = new TreeSet<>();
        for (Side side : sides()) {
            List<Point> points = new ArrayList<>();
            List<ToDoubleFunction<LoadResult.Latency>> figures = List.of(
                    LoadResult.Latency::p50,
                    LoadResult.Latency::p95,
                    LoadResult.Latency::p99,
                    LoadResult.Latency::p999,
                    LoadResult.Latency::max);
            for (int i = 0; i < figures.size(); i++) {
                ToDoubleFunction<LoadResult.Latency> figure = figures.get(i);
                Point point =
                        new Point(i, side.median(load, result -> figure.applyAsDouble(result.latencyMicros()) / 1e3));
                millis.add(point.y());
                points.add(point);
            }
            curves.add(new Curve(new Mark.Line(side.id(), side.label(), side.style(), points, 0), List.of()));
        }
        List<Double> ticks = List.of(0.0, 1.0, 2.0, 3.0, 4.0);
        return new CurveChart(
                        id + "-latency",
                        id + ": latency by percentile",
                        new Axis(
                                "share of calls that were faster",
                                new Scale(0, 4, false, ticks, tick -> PERCENTILES.get((int) tick))),
                        new Axis("latency", Scale.millis(LOWEST_MILLIS, millis.last())),
                        curves)
                .svg();
    }
}
