package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Comparison.Measured;
import io.lockstep.bench.compare.Comparison.Pair;
import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.PairedRatio.Interval;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.text.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The text tables of a comparison: each pair, then the ratios of subject to peer over all pairs. */
final class CompareTable {
    /** The range of five ratios holds their true median in 94 % of all runs. That of fewer is no interval. */
    static final int PAIRS_FOR_AN_INTERVAL = 5;

    private static final double MAX_GENERATOR_CORES = 0.8;
    private static final double MAX_GENERATOR_SHARE = 1.0 / 3;

    private CompareTable() {}

    /** The ratios of one load over all pairs. The subject is better if throughput is above 1 and p99 below 1. */
    record Ratio(
            String mix,
            int clients,
            int ratePerSecond,
            MinMedianMax throughput,
            MinMedianMax p99,
            @Nullable Double medianOfCeiling,
            @Nullable Interval throughputInterval,
            @Nullable Interval p99Interval) {}

    static TextTable pair(Pair pair) {
        String subject = pair.subject().system();
        String peer = pair.peer().system();
        TextTable table = new TextTable(
                "load",
                "clients",
                subject + "/s",
                peer + "/s",
                "ratio",
                subject + " p50 ms",
                peer + " p50 ms",
                subject + " p99 ms",
                peer + " p99 ms",
                subject + " CPU s",
                peer + " CPU s",
                subject + " CPU us/call",
                peer + " CPU us/call",
                subject + " KiB/call",
                peer + " KiB/call",
                subject + " MiB",
                peer + " MiB",
                "errors");
        for (int i = 0; i < pair.subject().measured().size(); i++) {
            Measured ours = pair.subject().measured().get(i);
            Measured theirs = pair.peer().measured().get(i);
            table.row(
                    ours.load().mix(),
                    LoadTable.clients(ours.load().clients(), ours.load().ratePerSecond()),
                    figure("%.0f", ours.load().perSecond()),
                    figure("%.0f", theirs.load().perSecond()),
                    figure("%.2f", ratio(ours, theirs, CompareTable::perSecond)),
                    LoadTable.millis(ours.load().latencyMicros().p50()),
                    LoadTable.millis(theirs.load().latencyMicros().p50()),
                    LoadTable.millis(ours.load().latencyMicros().p99()),
                    LoadTable.millis(theirs.load().latencyMicros().p99()),
                    figure("%.1f", ours.serverCpuSeconds()),
                    figure("%.1f", theirs.serverCpuSeconds()),
                    figure("%.0f", ours.serverCpuMicrosPerCall()),
                    figure("%.0f", theirs.serverCpuMicrosPerCall()),
                    figure("%.1f", ours.writtenBytesPerCall() / 1024),
                    figure("%.1f", theirs.writtenBytesPerCall() / 1024),
                    "" + ours.serverResidentMiB(),
                    "" + theirs.serverResidentMiB(),
                    ours.load().failed() + "/" + theirs.load().failed());
        }
        return table;
    }

    static List<Ratio> ratios(List<Pair> pairs, Comparison.@Nullable Run ceiling) {
        List<Measured> loads = pairs.get(0).subject().measured();
        List<Ratio> ratios = new ArrayList<>();
        for (int i = 0; i < loads.size(); i++) {
            List<Double> throughput = ofEachPair(pairs, i, CompareTable::perSecond);
            List<Double> p99 = ofEachPair(
                    pairs, i, measured -> measured.load().latencyMicros().p99());
            ratios.add(new Ratio(
                    loads.get(i).load().mix(),
                    loads.get(i).load().clients(),
                    loads.get(i).load().ratePerSecond(),
                    MinMedianMax.of(throughput),
                    MinMedianMax.of(p99),
                    ceiling == null
                            ? null
                            : ofCeiling(pairs, i, ceiling.measured().get(i)),
                    interval(throughput),
                    interval(p99)));
        }
        return ratios;
    }

    private static @Nullable Interval interval(List<Double> ratios) {
        return ratios.size() < PAIRS_FOR_AN_INTERVAL ? null : Interval.ofMedian(ratios);
    }

    private static List<Double> ofEachPair(List<Pair> pairs, int load, ToDoubleFunction<Measured> figure) {
        return pairs.stream()
                .map(pair -> ratio(
                        pair.subject().measured().get(load),
                        pair.peer().measured().get(load),
                        figure))
                .toList();
    }

    private static double ofCeiling(List<Pair> pairs, int load, Measured ceiling) {
        return MinMedianMax.of(pairs.stream()
                        .map(pair -> ratio(pair.subject().measured().get(load), ceiling, CompareTable::perSecond))
                        .toList())
                .median();
    }

    private static double perSecond(Measured measured) {
        return measured.load().perSecond();
    }

    /** Returns 0 if the peer answered nothing. The table of the pair then shows its errors. */
    private static double ratio(Measured ours, Measured theirs, ToDoubleFunction<Measured> figure) {
        double divisor = figure.applyAsDouble(theirs);
        return divisor == 0 ? 0 : figure.applyAsDouble(ours) / divisor;
    }

    /** Returns the medians over these pairs. A cell with two figures has the subject's first. */
    static TextTable of(List<Pair> pairs, Comparison.@Nullable Run ceiling) {
        TextTable table = new TextTable(
                "load",
                "clients",
                "calls/s",
                "throughput",
                "p99",
                "generator cores",
                "compiler cores",
                "errors",
                "of null server");
        List<Ratio> ratios = ratios(pairs, ceiling);
        for (int load = 0; load < ratios.size(); load++) {
            Ratio ratio = ratios.get(load);
            RoundResults<Measured> ours = runs(pairs, Pair::subject, load);
            RoundResults<Measured> theirs = runs(pairs, Pair::peer, load);
            Double ofCeiling = ratio.medianOfCeiling();
            table.row(
                    ratio.mix(),
                    LoadTable.clients(ratio.clients(), ratio.ratePerSecond()),
                    figure("%.0f/%.0f", ours.median(CompareTable::perSecond), theirs.median(CompareTable::perSecond)),
                    cell(ratio.throughput(), ratio.throughputInterval()),
                    cell(ratio.p99(), ratio.p99Interval()),
                    figure("%.2f/%.2f", generatorCores(ours), generatorCores(theirs)),
                    figure("%.2f/%.2f", ours.median(Measured::compilerCores), theirs.median(Measured::compilerCores)),
                    ours.sum(run -> run.load().failed()) + "/"
                            + theirs.sum(run -> run.load().failed()),
                    ofCeiling == null ? "-" : figure("%.0f %%", ofCeiling * 100));
        }
        return table;
    }

    static String cell(MinMedianMax ratios, @Nullable Interval interval) {
        return figure("%.2f", ratios.median())
                + (interval == null ? "" : figure(" (%.2f to %.2f)", interval.from(), interval.to()));
    }

    /** Returns a line for each load in which the generator nearly filled its one thread, or a third of the machine. */
    static List<String> generatorLimits(List<Pair> pairs, int machineCores) {
        List<String> lines = new ArrayList<>();
        for (Function<Pair, Comparison.Run> side : List.<Function<Pair, Comparison.Run>>of(Pair::subject, Pair::peer)) {
            Comparison.Run first = side.apply(pairs.get(0));
            for (int load = 0; load < first.measured().size(); load++) {
                LoadResult result = first.measured().get(load).load();
                double cores = generatorCores(runs(pairs, side, load));
                if (cores > Math.min(MAX_GENERATOR_CORES, MAX_GENERATOR_SHARE * machineCores)) {
                    lines.add(figure(
                            "%s, %s, %s: the generator was the limit (%.2f of %d cores), so the system can do more",
                            result.mix(),
                            LoadSpec.pace(result.clients(), result.ratePerSecond()),
                            first.system(),
                            cores,
                            machineCores));
                }
            }
        }
        return lines;
    }

    private static double generatorCores(RoundResults<Measured> runs) {
        return runs.median(run -> run.load().clientCpuSeconds() / run.load().seconds());
    }

    private static RoundResults<Measured> runs(List<Pair> pairs, Function<Pair, Comparison.Run> side, int load) {
        return new RoundResults<>(pairs.stream()
                .map(pair -> side.apply(pair).measured().get(load))
                .toList());
    }
}
