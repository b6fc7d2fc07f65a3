package io.lockstep.lab;

import io.lockstep.charts.Axis;
import io.lockstep.charts.BinnedTimeAxis;
import io.lockstep.charts.Chart;
import io.lockstep.charts.LaneChart;
import io.lockstep.charts.LaneChart.Fill;
import io.lockstep.charts.LaneChart.Kind;
import io.lockstep.charts.LaneChart.Lane;
import io.lockstep.charts.LaneChart.Span;
import io.lockstep.charts.Point;
import io.lockstep.charts.PointChart;
import io.lockstep.charts.Series;
import io.lockstep.charts.TimeChart;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the charts of the page from the series of a run. */
final class LabCharts {
    private static final Shares CALLS = new Shares("answered", "failed");
    private static final Shares WRITES = new Shares("kept", "lost");
    private static final Kind LATENCY = new Kind("median to p99", Fill.SOLID);
    private static final Kind IN_STOCK = new Kind("within the stock", Fill.PALE);
    private static final Kind OVERSOLD = new Kind("beyond the stock", Fill.HATCHED);

    private final LabResults results;
    private final BinnedTimeAxis time;

    LabCharts(LabResults results) {
        this.results = results;
        this.time = new BinnedTimeAxis(results.seconds(), results.binSeconds(), results.bands());
    }

    /** The names of the two outcomes that a lane shows. */
    private record Shares(String good, String bad) {
        Kind kind(long goodCount, long badCount) {
            if (badCount == 0) {
                return new Kind("all " + good, Fill.PALE);
            }
            return goodCount == 0 ? new Kind("all " + bad, Fill.HATCHED) : new Kind("some " + bad, Fill.DOTTED);
        }
    }

    Chart responses(int node) {
        return time.lanes(
                "Clients of " + member(node),
                results.responses().stream()
                        .filter(each -> each.node() == node)
                        .map(each -> lane(each.level(), CALLS, each.answered(), each.failed()))
                        .toList());
    }

    Chart losses() {
        List<Lane> lanes = new ArrayList<>();
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.writes()) {
            LabResults.Losses losses =
                    Objects.requireNonNull(results.acknowledged().get(level));
            lanes.add(lane(level, WRITES, losses.kept(), losses.lost()));
        }
        return time.lanes("Acknowledged writes, by the time of sending", lanes);
    }

    private Lane lane(ConsistencyOrAckLevel level, Shares shares, List<Point> good, List<Point> bad) {
        List<Span> spans = new ArrayList<>();
        for (int bin = 0; bin < good.size(); bin++) {
            long goodCount = Math.round(good.get(bin).y());
            long badCount = Math.round(bad.get(bin).y());
            double from = good.get(bin).x() - results.binSeconds() / 2;
            String detail = goodCount + " " + shares.good() + ", " + badCount + " " + shares.bad();
            spans.add(new Span(shares.kind(goodCount, badCount), from, from + results.binSeconds(), "", detail));
        }
        return new Lane(name(level), spans);
    }

    private static String name(ConsistencyOrAckLevel level) {
        return (level.isRead() ? "read " : "write ") + level.id();
    }

    /** Names a member and the faults that hit it. */
    private String member(int node) {
        List<String> faults = results.faults().stream()
                .filter(fault -> fault.node() == node)
                .map(fault -> fault.kind().label())
                .toList();
        return "n" + node + (faults.isEmpty() ? "" : " (" + String.join(", ", faults) + ")");
    }

    List<Chart> latencies() {
        Chart healthy = latencyRanges("Without a fault", LabResults.Figures::healthy);
        return results.faults().isEmpty()
                ? List.of(healthy)
                : List.of(healthy, latencyRanges("Under faults", LabResults.Figures::faulty));
    }

    private Chart latencyRanges(String label, Function<LabResults.Figures, LabResults.Quantiles> which) {
        List<Lane> lanes = new ArrayList<>();
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.values()) {
            LabResults.Quantiles latency = which.apply(results.figures(level));
            String text = NumberFormatter.millis(latency.medianMillis()) + " to "
                    + NumberFormatter.millis(latency.p99Millis());
            Span span = new Span(
                    LATENCY,
                    latency.medianMillis(),
                    latency.p99Millis(),
                    text,
                    NumberFormatter.count(latency.count()) + " calls");
            lanes.add(new Lane(name(level), latency.count() == 0 ? List.of() : List.of(span)));
        }
        return new LaneChart(label, latencyAxis(), List.of(), lanes);
    }

    /** All charts of latency share one axis, so that they can be compared. */
    private Axis latencyAxis() {
        double lowest = results.latency().values().stream()
                .flatMap(each -> each.median().stream())
                .mapToDouble(Point::y)
                .reduce(1, Math::min);
        return Axis.logMillis().within(lowest, (double) OpenLoopLoadGenerator.DEADLINE.toMillis());
    }

    List<Chart> latencyOverTime(List<ConsistencyOrAckLevel> settings) {
        return List.of(
                latencyLines("Median", settings, LabResults.Latency::median),
                latencyLines("p99", settings, LabResults.Latency::p99));
    }

    private Chart latencyLines(
            String label, List<ConsistencyOrAckLevel> settings, Function<LabResults.Latency, List<Point>> which) {
        BinnedTimeAxis wider = new BinnedTimeAxis(
                results.seconds(), SampleAnalyzer.BINS_PER_LATENCY * results.binSeconds(), results.bands());
        List<Series> series = settings.stream()
                .map(level -> new Series(
                        level.label(),
                        which.apply(Objects.requireNonNull(results.latency().get(level)))))
                .toList();
        return new TimeChart(label, wider, latencyAxis(), series);
    }

    List<Chart> staleness() {
        return IntStream.rangeClosed(1, LabCluster.NODES)
                .mapToObj(this::stalenessAt)
                .toList();
    }

    private Chart stalenessAt(int node) {
        LabResults.Staleness staleness =
                Objects.requireNonNull(results.staleness().get(node));
        return new TimeChart(
                member(node),
                time,
                stalenessAxis(),
                List.of(new Series("true", staleness.trueMillis()), new Series("proven", staleness.provenMillis())));
    }

    private Axis stalenessAxis() {
        double highest = results.reads().stream()
                .flatMap(read -> Stream.of(read.maxTrueMillis(), read.maxProvenMillis()))
                .filter(Double::isFinite)
                .reduce(10.0, Math::max);
        return Axis.logMillis().within(1, highest);
    }

    Chart proof() {
        List<Series> series = new ArrayList<>();
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.reads()) {
            List<Point> pairs = results.proof().pairs().getOrDefault(level, List.of());
            series.add(new Series(
                    level.label() + " (" + NumberFormatter.count(pairs.size()) + ")",
                    pairs.stream().distinct().toList()));
        }
        return new PointChart(
                "Proven against true staleness",
                PointChart.Lines.DIAGONAL,
                stalenessAxis().titled("true staleness"),
                stalenessAxis().titled("proven staleness"),
                series);
    }

    Chart shop() {
        return new LaneChart(
                "Items sold",
                Axis.linear(""),
                List.of(),
                List.of(
                        sales("transactions", results.shop().transactions()),
                        sales("stale read, write", results.shop().staleReads())));
    }

    private Lane sales(String label, LabResults.Sales sales) {
        double sold = (double) sales.sold();
        double stock = (double) results.shop().stock();
        String text =
                NumberFormatter.count(sales.sold()) + " sold, " + NumberFormatter.count(sales.oversold()) + " too many";
        Span within = new Span(IN_STOCK, 0, Math.min(sold, stock), text, text);
        return new Lane(
                label, sold > stock ? List.of(within, new Span(OVERSOLD, stock, sold, "", text)) : List.of(within));
    }
}
