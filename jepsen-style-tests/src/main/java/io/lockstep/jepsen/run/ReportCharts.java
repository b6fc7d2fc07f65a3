package io.lockstep.jepsen.run;

import io.lockstep.charts.Axis;
import io.lockstep.charts.BinnedTimeAxis;
import io.lockstep.charts.Chart;
import io.lockstep.charts.LaneChart.Fill;
import io.lockstep.charts.LaneChart.Kind;
import io.lockstep.charts.LaneChart.Lane;
import io.lockstep.charts.LaneChart.Span;
import io.lockstep.charts.Point;
import io.lockstep.charts.Series;
import io.lockstep.charts.ShadedBand;
import io.lockstep.charts.TimeChart;
import io.lockstep.jepsen.check.Quantiles;
import io.lockstep.jepsen.check.StalenessChecker;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The charts in a run's HTML report. */
final class ReportCharts {
    private static final double BIN_SECONDS = 0.5;
    private static final Kind CUT_OFF = new Kind("cut off from a majority", Fill.UNDERLINE);
    /** A shorter axis would have ticks between whole terms. */
    private static final int LEAST_TERMS = 4;

    private final RunResult runResult;
    private final double seconds;
    private final Function<FaultRecord, String> label;

    ReportCharts(RunResult runResult) {
        this(runResult, runResult.options().time(), fault -> fault.kind().label() + nodes(runResult, fault.nodes()));
    }

    /**
     * @param shown the least length of the time axis
     * @param label returns the text above a fault's band
     */
    ReportCharts(RunResult runResult, Duration shown, Function<FaultRecord, String> label) {
        this.label = label;
        this.runResult = runResult;
        long lastNanos = Math.max(
                shown.toNanos(),
                runResult.faults().stream()
                        .mapToLong(fault -> fault.endedNanos() - runResult.originNanos())
                        .max()
                        .orElse(0));
        this.seconds = Math.ceil(lastNanos / 1e9);
    }

    double secondsOf(long nanos) {
        return (nanos - runResult.originNanos()) / 1e9;
    }

    BinnedTimeAxis time() {
        return new BinnedTimeAxis(seconds, BIN_SECONDS, bands());
    }

    private List<ShadedBand> bands() {
        return runResult.faults().stream()
                .filter(FaultRecord::effective)
                .map(fault -> new ShadedBand(
                        label.apply(fault),
                        secondsOf(fault.beganNanos()),
                        Math.max(secondsOf(fault.endedNanos()), secondsOf(fault.beganNanos()) + 0.1)))
                .toList();
    }

    private static String nodes(RunResult runResult, List<Integer> nodes) {
        return nodes.size() == runResult.options().nodes() || nodes.isEmpty()
                ? ""
                : nodes.stream().map(node -> " n" + node).collect(Collectors.joining());
    }

    List<Chart> clients() {
        return List.of(responses(), latency());
    }

    List<Chart> states() {
        List<Lane> lanes = new ArrayList<>();
        for (int node = 1; node <= observedNodes(); node++) {
            List<Span> spans = new ArrayList<>();
            List<NodeStatePoller.Sample> samples = samplesOf(node);
            for (NodeStatePoller.State state : NodeStatePoller.State.values()) {
                spans.addAll(spans(samples, kind(state), sample -> sample.state() == state));
            }
            spans.addAll(spans(samples, CUT_OFF, NodeStatePoller.Sample::cutOff));
            lanes.add(new Lane("n" + node, spans));
        }
        return List.of(time().lanes("Role", lanes), terms());
    }

    /** Returns the number of nodes, including those of a standby. */
    private int observedNodes() {
        return runResult.states().stream()
                .mapToInt(NodeStatePoller.Sample::node)
                .reduce(runResult.options().nodes(), Math::max);
    }

    /** Draws one line of terms for each node. This shows that two nodes that lead at once do so in different terms. */
    private Chart terms() {
        long highest = runResult.states().stream()
                .mapToLong(NodeStatePoller.Sample::term)
                .max()
                .orElse(1);
        List<Series> lines = new ArrayList<>();
        for (int node = 1; node <= observedNodes(); node++) {
            List<Point> terms = samplesOf(node).stream()
                    .filter(sample -> sample.term() > 0)
                    .map(sample -> new Point(secondsOf(sample.nanos()), sample.term()))
                    .filter(point -> point.x() >= 0 && point.x() < seconds)
                    .toList();
            lines.add(new Series("n" + node, terms));
        }
        return new TimeChart("Term", time(), Axis.linear("").within(0, Math.max(LEAST_TERMS, highest + 1.0)), lines);
    }

    private List<NodeStatePoller.Sample> samplesOf(int node) {
        return runResult.states().stream()
                .filter(sample -> sample.node() == node)
                .toList();
    }

    /** Computes one value from the operations that were sent in a time bin. */
    private interface Summary {
        double of(List<Operation> sent);
    }

    private List<Point> perBin(Predicate<Operation> wanted, boolean withEmpty, Summary summary) {
        Map<Integer, List<Operation>> bins = new TreeMap<>();
        for (int bin = 0; withEmpty && bin * BIN_SECONDS < seconds; bin++) {
            bins.put(bin, new ArrayList<>());
        }
        for (Operation operation : runResult.history()) {
            double at = secondsOf(operation.invokedNanos());
            if (at < seconds && wanted.test(operation)) {
                bins.computeIfAbsent((int) (at / BIN_SECONDS), bin -> new ArrayList<>())
                        .add(operation);
            }
        }
        return bins.entrySet().stream()
                .map(bin -> new Point((bin.getKey() + 0.5) * BIN_SECONDS, summary.of(bin.getValue())))
                .toList();
    }

    private List<Point> rate(Outcome outcome) {
        return perBin(operation -> operation.outcome() == outcome, true, sent -> sent.size() / BIN_SECONDS);
    }

    private Chart responses() {
        return new TimeChart(
                "Operations a second",
                time(),
                Axis.linear("/s"),
                List.of(
                        new Series("answered", rate(Outcome.OK)),
                        new Series("outcome unknown", rate(Outcome.UNKNOWN)),
                        new Series("failed", rate(Outcome.FAIL))));
    }

    private Chart latency() {
        return new TimeChart(
                "Latency",
                time(),
                Axis.logMillis(),
                List.of(new Series("median", latencies(0.5)), new Series("p99", latencies(0.99))));
    }

    private List<Point> latencies(double share) {
        return perBin(
                operation -> operation.outcome() == Outcome.OK,
                false,
                sent -> new Quantiles(sent.stream().mapToDouble(ReportCharts::latencyMillis)).at(share));
    }

    private static double latencyMillis(Operation operation) {
        return (operation.returnedNanos() - operation.invokedNanos()) / 1e6;
    }

    private static Kind kind(NodeStatePoller.State state) {
        return switch (state) {
            case LEADS -> new Kind("leads", Fill.SOLID);
            case FOLLOWS -> new Kind("follows", Fill.PALE);
            case KNOWS_NO_LEADER -> new Kind("knows no leader", Fill.DOTTED);
            case DOWN -> new Kind("down", Fill.HOLLOW);
            case PAUSED -> new Kind("paused", Fill.STRIPED);
            case SILENT -> new Kind("runs, but does not answer", Fill.HATCHED);
        };
    }

    /** Returns the periods in which a node was in a state. Each sample counts until the node's next sample. */
    private List<Span> spans(
            List<NodeStatePoller.Sample> samples, Kind kind, Predicate<NodeStatePoller.Sample> wanted) {
        List<Span> spans = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < samples.size(); i++) {
            boolean last = i + 1 == samples.size();
            if (!wanted.test(samples.get(i))) {
                first = i + 1;
            } else if (last || !wanted.test(samples.get(i + 1))) {
                double from = secondsOf(samples.get(first).nanos());
                double to = last
                        ? secondsOf(samples.get(i).nanos()) + NodeStatePoller.EVERY_MILLIS / 1e3
                        : secondsOf(samples.get(i + 1).nanos());
                spans.add(new Span(
                        kind, from, to, "", String.format(Locale.ROOT, "%s: %.1f to %.1f s", kind.label(), from, to)));
            }
        }
        return spans.stream().filter(span -> span.from() < seconds).toList();
    }

    Optional<Chart> staleness() {
        List<StalenessChecker.Age> ages = StalenessChecker.ages(runResult.history());
        if (ages.isEmpty()) {
            return Optional.empty();
        }
        List<Point> proven = stalest(ages, StalenessChecker.Age::provenMillis);
        List<Point> real = stalest(ages, StalenessChecker.Age::trueMillis);
        double highest = Stream.concat(proven.stream(), real.stream())
                .mapToDouble(Point::y)
                .reduce(10, Math::max);
        return Optional.of(new TimeChart(
                "Staleness of reads",
                time(),
                Axis.logMillis().within(1, highest),
                List.of(new Series("true", real), new Series("proven", proven))));
    }

    private List<Point> stalest(List<StalenessChecker.Age> ages, ToDoubleFunction<StalenessChecker.Age> millis) {
        Map<Integer, Double> bins = new TreeMap<>();
        for (StalenessChecker.Age age : ages) {
            double at = secondsOf(age.invokedNanos());
            if (at < seconds) {
                bins.merge((int) (at / BIN_SECONDS), millis.applyAsDouble(age), Math::max);
            }
        }
        return bins.entrySet().stream()
                .map(bin -> new Point((bin.getKey() + 0.5) * BIN_SECONDS, bin.getValue()))
                .toList();
    }
}
