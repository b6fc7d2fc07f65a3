package io.lockstep.bench.compare;

import io.lockstep.text.TextTable;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * One figure of two systems, their ratio, and its 95 % confidence interval. The interval comes from resampling the
 * pairs (a bootstrap). So it covers the noise within this run, but not the difference between two starts of a system.
 */
public record PairedRatio(String what, double subject, double peer, double ratio, double from, double to) {
    private static final int DRAWS = 1_000;
    private static final int OUTSIDE = 25;

    /** A 95 % confidence interval. */
    public record Interval(double from, double to) {
        public static Interval ofMedian(List<Double> ratios) {
            RoundResults<Double> pairs = new RoundResults<>(ratios);
            return interval(pairs, drawn -> pairs.only(drawn).median(ratio -> ratio));
        }
    }

    /** Computes the median of the pairs' ratios, which is robust against a few outliers. */
    static <R> PairedRatio ofEach(String what, List<RoundResults<R>> subjectAndPeer, ToDoubleFunction<R> figure) {
        RoundResults<R> subject = subjectAndPeer.get(0);
        RoundResults<R> peer = subjectAndPeer.get(1);
        Interval interval = interval(
                subject,
                drawn -> subject.only(drawn).ratioTo(peer.only(drawn), figure).median());
        double ratio = subject.ratioTo(peer, figure).median();
        return new PairedRatio(
                what, subject.median(figure), peer.median(figure), ratio, interval.from(), interval.to());
    }

    /** Computes the ratio over all rounds together, for a figure such as a p99 that needs many calls. */
    static <R> PairedRatio ofAll(String what, List<RoundResults<R>> subjectAndPeer, ToDoubleFunction<List<R>> figure) {
        RoundResults<R> subject = subjectAndPeer.get(0);
        RoundResults<R> peer = subjectAndPeer.get(1);
        Interval interval = interval(
                subject,
                drawn -> figure.applyAsDouble(subject.only(drawn).results())
                        / figure.applyAsDouble(peer.only(drawn).results()));
        double ours = figure.applyAsDouble(subject.results());
        double theirs = figure.applyAsDouble(peer.results());
        return new PairedRatio(what, ours, theirs, ours / theirs, interval.from(), interval.to());
    }

    /** For a figure that a run yields only once, and that therefore has no interval. */
    static PairedRatio once(String what, double subject, double peer) {
        return new PairedRatio(what, subject, peer, subject / peer, subject / peer, subject / peer);
    }

    public static TextTable table(String subject, String peer, String interval, List<PairedRatio> ratios) {
        TextTable table = new TextTable("", subject, peer, "ratio", interval);
        ratios.forEach(row -> table.row(
                row.what,
                NumberFormatting.figure("%.2f", row.subject),
                NumberFormatting.figure("%.2f", row.peer),
                NumberFormatting.figure("%.2f", row.ratio),
                row.from == row.to ? "" : NumberFormatting.figure("%.2f to %.2f", row.from, row.to)));
        return table;
    }

    private static Interval interval(RoundResults<?> pairs, ToDoubleFunction<int[]> ratioOf) {
        SplittableRandom random = new SplittableRandom(1);
        int count = pairs.results().size();
        double[] ratios = DoubleStream.generate(
                        () -> ratioOf.applyAsDouble(IntStream.generate(() -> random.nextInt(count))
                                .limit(count)
                                .toArray()))
                .limit(DRAWS)
                .sorted()
                .toArray();
        return new Interval(ratios[OUTSIDE], ratios[DRAWS - 1 - OUTSIDE]);
    }
}
