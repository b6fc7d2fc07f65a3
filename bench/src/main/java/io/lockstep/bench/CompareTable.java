package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Comparison.Measured;
import io.lockstep.bench.compare.Comparison.Pair;
import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.text.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The text tables of a comparison: each pair, then the spread of the ratios of subject to peer. */
final class CompareTable {
    private CompareTable() {}

    /** The ratios of one load over all pairs. The subject is better if throughput is above 1 and p99 below 1. */
    record Ratio(
            String mix,
            int clients,
            int ratePerSecond,
            MinMedianMax throughput,
            MinMedianMax p99,
            @Nullable Double medianOfCeiling) {}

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
            int load = i;
            ratios.add(new Ratio(
                    loads.get(i).load().mix(),
                    loads.get(i).load().clients(),
                    loads.get(i).load().ratePerSecond(),
                    spread(pairs, load, CompareTable::perSecond),
                    spread(
                            pairs,
                            load,
                            measured -> measured.load().latencyMicros().p99()),
                    ceiling == null
                            ? null
                            : ofCeiling(pairs, load, ceiling.measured().get(load))));
        }
        return ratios;
    }

    private static MinMedianMax spread(List<Pair> pairs, int load, ToDoubleFunction<Measured> figure) {
        return MinMedianMax.of(pairs.stream()
                .map(pair -> ratio(
                        pair.subject().measured().get(load),
                        pair.peer().measured().get(load),
                        figure))
                .toList());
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

    static TextTable of(List<Ratio> ratios) {
        TextTable table = new TextTable(
                "load",
                "clients",
                "throughput min",
                "median",
                "max",
                "p99 min",
                "median",
                "max",
                "median of null server");
        for (Ratio ratio : ratios) {
            Double ofCeiling = ratio.medianOfCeiling();
            table.row(
                    ratio.mix(),
                    LoadTable.clients(ratio.clients(), ratio.ratePerSecond()),
                    figure("%.2f", ratio.throughput().least()),
                    figure("%.2f", ratio.throughput().median()),
                    figure("%.2f", ratio.throughput().greatest()),
                    figure("%.2f", ratio.p99().least()),
                    figure("%.2f", ratio.p99().median()),
                    figure("%.2f", ratio.p99().greatest()),
                    ofCeiling == null ? "-" : figure("%.0f %%", ofCeiling * 100));
        }
        return table;
    }
}
