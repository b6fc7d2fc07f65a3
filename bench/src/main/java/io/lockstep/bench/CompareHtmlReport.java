package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Comparison.Measured;
import io.lockstep.bench.compare.Comparison.Pair;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.charts.Axis;
import io.lockstep.charts.Chart;
import io.lockstep.charts.HtmlPage;
import io.lockstep.charts.HtmlPage.Term;
import io.lockstep.charts.Point;
import io.lockstep.charts.PointChart;
import io.lockstep.charts.Series;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Renders a comparison as a self-contained HTML page. The charts show medians over all pairs. */
final class CompareHtmlReport {
    private static final List<String> PERCENTILES = List.of("p50", "p95", "p99", "p99.9", "max");
    private static final List<ToDoubleFunction<LoadResult.Latency>> PERCENTILE_MICROS = List.of(
            LoadResult.Latency::p50,
            LoadResult.Latency::p95,
            LoadResult.Latency::p99,
            LoadResult.Latency::p999,
            LoadResult.Latency::max);
    private static final List<Term> TERMS = List.of(
            new Term(
                    "pair",
                    "One run of a load on each system, one right after the other. The charts show medians over all pairs."),
            new Term(
                    "ratio",
                    "The first system's figure divided by the second's. The first is better with a throughput above 1 and a p99 below 1. Brackets hold the 95 % interval."),
            new Term("clients", "The number of calls in flight."),
            new Term("throughput", "Successful calls a second."),
            new Term("p50, p99", "The time within which 50 % or 99 % of the successful calls were answered."),
            new Term(
                    "null server",
                    "A server that answers from memory, and so shows the highest rate that this machine allows."),
            new Term("-", "Not measured, or a system answered no call in one of the runs."));

    private final List<Pair> pairs;
    private final Comparison.@Nullable Run ceiling;

    private CompareHtmlReport(List<Pair> pairs, Comparison.@Nullable Run ceiling) {
        this.pairs = pairs;
        this.ceiling = ceiling;
    }

    static String of(MachineInfo machine, List<String> warnings, List<Pair> pairs, Comparison.@Nullable Run ceiling) {
        return new CompareHtmlReport(pairs, ceiling).write(machine, warnings);
    }

    private String write(MachineInfo machine, List<String> warnings) {
        String subject = pairs.get(0).subject().system();
        String peer = pairs.get(0).peer().system();
        HtmlPage page = new HtmlPage(subject + " and " + peer);
        page.headline(subject + " compared with " + peer);
        page.paragraph("The systems ran in turn on one machine: " + machine.cores() + " cores, " + machine.system()
                + ", " + machine.java() + ", " + machine.date()
                + ". Compare the ratios only: absolute figures depend on the machine.");
        for (Side side : sides()) {
            if (side.failed() > 0) {
                page.notice(side.failed() + " calls to " + side.label()
                        + " failed. The figures count only successful calls.");
            }
        }
        warnings.forEach(page::notice);
        page.table(
                "Ratios of " + subject + " / " + peer + ", over " + pairs.size() + " warm pairs",
                rows(CompareTable.ratios(pairs, ceiling)));
        page.terms(TERMS);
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
                        throughput(ofMix),
                        "Each point is a number of clients. Further right and further down is better.");
            }
            for (int load : ofMix) {
                LoadResult result = loads.get(load).load();
                page.figure(
                        percentiles("Latency, " + LoadSpec.pace(result.clients(), result.ratePerSecond()), load),
                        "How long the slower calls took.");
            }
        }
        return page.end();
    }

    private List<List<String>> rows(List<CompareTable.Ratio> ratios) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of("load", "clients", "throughput: least", "median", "greatest", "p99: median", "of null server"));
        for (int load = 0; load < ratios.size(); load++) {
            CompareTable.Ratio ratio = ratios.get(load);
            boolean measured =
                    side(Pair::subject).answered(load) && side(Pair::peer).answered(load);
            Double ofCeiling = ratio.medianOfCeiling();
            rows.add(List.of(
                    ratio.mix(),
                    LoadTable.clients(ratio.clients(), ratio.ratePerSecond()),
                    number(measured, ratio.throughput().least()),
                    measured ? CompareTable.cell(ratio.throughput(), ratio.throughputInterval()) : "-",
                    number(measured, ratio.throughput().greatest()),
                    measured ? CompareTable.cell(ratio.p99(), ratio.p99Interval()) : "-",
                    ofCeiling == null ? "-" : figure("%.0f %%", ofCeiling * 100)));
        }
        return rows;
    }

    private static String number(boolean measured, double value) {
        return measured ? figure("%.2f", value) : "-";
    }

    /** The runs of one system. Each run contains all loads. */
    private record Side(String label, List<Comparison.Run> runs) {
        long failed() {
            return runs.stream()
                    .flatMap(run -> run.measured().stream())
                    .mapToLong(each -> each.load().failed())
                    .sum();
        }

        /** Whether each run of a load had a successful call. A run without one reports latencies of 0. */
        boolean answered(int load) {
            return runs.stream().allMatch(run -> run.measured().get(load).load().operations() > 0);
        }

        double millis(int load, ToDoubleFunction<LoadResult.Latency> micros) {
            return median(load, result -> micros.applyAsDouble(result.latencyMicros()) / 1e3);
        }

        double median(int load, ToDoubleFunction<LoadResult> figure) {
            return new RoundResults<>(runs)
                    .median(run -> figure.applyAsDouble(run.measured().get(load).load()));
        }
    }

    private List<Side> sides() {
        List<Side> sides = new ArrayList<>(List.of(side(Pair::subject), side(Pair::peer)));
        if (ceiling != null) {
            sides.add(new Side("null server", List.of(ceiling)));
        }
        return sides;
    }

    private Side side(Function<Pair, Comparison.Run> which) {
        List<Comparison.Run> runs = pairs.stream().map(which).toList();
        return new Side(runs.get(0).system(), runs);
    }

    private Chart throughput(List<Integer> loads) {
        List<Series> curves = new ArrayList<>();
        for (Side side : sides()) {
            List<Point> points = new ArrayList<>();
            List<String> notes = new ArrayList<>();
            for (int load : loads.stream().filter(side::answered).toList()) {
                points.add(new Point(
                        side.median(load, LoadResult::perSecond), side.millis(load, LoadResult.Latency::p99)));
                notes.add("" + side.runs().get(0).measured().get(load).load().clients());
            }
            curves.add(new Series(side.label(), points, notes));
        }
        return new PointChart(
                "Throughput and latency",
                PointChart.Lines.CURVES,
                Axis.linear("/s").titled("throughput"),
                Axis.logMillis().titled("p99"),
                curves);
    }

    private Chart percentiles(String label, int load) {
        List<Series> curves = new ArrayList<>();
        for (Side side : sides()) {
            List<Point> points = new ArrayList<>();
            if (side.answered(load)) {
                PERCENTILE_MICROS.forEach(micros -> points.add(new Point(points.size(), side.millis(load, micros))));
            }
            curves.add(new Series(side.label(), points));
        }
        return new PointChart(
                label,
                PointChart.Lines.CURVES,
                Axis.named(PERCENTILES).titled("percentile"),
                Axis.logMillis().titled("latency"),
                curves);
    }
}
