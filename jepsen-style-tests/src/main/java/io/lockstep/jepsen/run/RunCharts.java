package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.StalenessChecker;
import io.lockstep.jepsen.check.Stretch;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.lab.chart.Band;
import io.lockstep.lab.chart.LaneChart;
import io.lockstep.lab.chart.Mark;
import io.lockstep.lab.chart.Panel;
import io.lockstep.lab.chart.Point;
import io.lockstep.lab.chart.Scale;
import io.lockstep.lab.chart.Style;
import io.lockstep.lab.chart.TimeChart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The charts in a run's HTML report. */
final class RunCharts {
    private static final double BIN_SECONDS = 0.5;
    private static final int NEIGHBOURS = 24;
    private static final Style ANSWERED = Style.bars(Style.SKY, Style.Pattern.SOLID);
    private static final Style FAILED = Style.bars(Style.VERMILLION, Style.Pattern.HATCHED);
    private static final Style UNKNOWN = Style.bars(Style.ORANGE, Style.Pattern.SOLID);
    private static final Style CUT = Style.bars(Style.VERMILLION, Style.Pattern.SOLID);
    private static final double CUT_HEIGHT = 0.3;
    /** The line style for each node's term. */
    private static final List<Style> TERMS = List.of(
            Style.line(Style.BLUE, 3, ""),
            Style.line(Style.ORANGE, 2, "7 3"),
            Style.line(Style.BLACK, 1.2, "2 2"),
            Style.line(Style.GREEN, 1.4, "5 2 1 2"),
            Style.line(Style.VERMILLION, 1, ""));

    private static final double TERM_GAP_SECONDS = 1;
    private static final Style MEDIAN = Style.line(Style.BLUE, 2, "");
    private static final Style P99 = Style.line(Style.VERMILLION, 1.4, "5 2.5");
    /** The style for each state of a node, in the order of the legend. */
    private static final Map<NodeStates.State, Style> STATES = new EnumMap<>(Map.of(
            NodeStates.State.LEADS,
            Style.bars(Style.BLUE, Style.Pattern.SOLID),
            NodeStates.State.FOLLOWS,
            ANSWERED,
            NodeStates.State.KNOWS_NO_LEADER,
            UNKNOWN,
            NodeStates.State.DOWN,
            Style.bars(Style.BLACK, Style.Pattern.SOLID),
            NodeStates.State.PAUSED,
            Style.bars(Style.GREY, Style.Pattern.HATCHED),
            NodeStates.State.SILENT,
            FAILED));

    private final Outcomes outcomes;
    private final double seconds;

    RunCharts(Outcomes outcomes) {
        this.outcomes = outcomes;
        long lastNanos = Math.max(
                outcomes.options().time().toNanos(),
                outcomes.faults().stream()
                        .mapToLong(fault -> fault.endedNanos() - outcomes.originNanos())
                        .max()
                        .orElse(0));
        this.seconds = Math.ceil(lastNanos / 1e9);
    }

    private double secondsOf(long nanos) {
        return (nanos - outcomes.originNanos()) / 1e9;
    }

    private List<Band> bands() {
        return outcomes.faults().stream()
                .map(fault -> new Band(
                        fault.kind().label() + nodes(fault.nodes()),
                        secondsOf(fault.beganNanos()),
                        Math.max(secondsOf(fault.endedNanos()), secondsOf(fault.beganNanos()) + 0.1)))
                .toList();
    }

    private String nodes(List<Integer> nodes) {
        return nodes.size() == outcomes.options().nodes() || nodes.isEmpty()
                ? ""
                : nodes.stream().map(node -> " n" + node).collect(Collectors.joining());
    }

    String clients() {
        return new TimeChart(
                        "clients", "The clients' operations over time", seconds, bands(), List.of(answers(), latency()))
                .svg();
    }

    String nodes() {
        List<Panel> panels = new ArrayList<>();
        for (int node = 1; node <= observedNodes(); node++) {
            panels.add(node(node));
        }
        panels.add(terms());
        return new TimeChart("nodes", "The states of the nodes over time", seconds, bands(), panels).svg();
    }

    /** Returns the number of nodes, including those of a standby. */
    private int observedNodes() {
        return outcomes.states().stream()
                .mapToInt(NodeStates.Sample::node)
                .reduce(outcomes.options().nodes(), Math::max);
    }

    /** Draws one line of terms for each node. This shows that two nodes that lead at once do so in different terms. */
    private Panel terms() {
        long highest = outcomes.states().stream()
                .mapToLong(NodeStates.Sample::term)
                .max()
                .orElse(1);
        List<Mark> lines = new ArrayList<>();
        for (int node = 1; node <= observedNodes(); node++) {
            List<Point> terms = samplesOf(node).stream()
                    .filter(sample -> sample.term() > 0)
                    .map(sample -> new Point(secondsOf(sample.nanos()), sample.term()))
                    .filter(point -> point.x() >= 0 && point.x() < seconds)
                    .toList();
            Style style = TERMS.get((node - 1) % TERMS.size());
            lines.add(new Mark.Line("term-n" + node, "n" + node, style, terms, TERM_GAP_SECONDS));
        }
        return new Panel("term", "", Scale.linear(Math.max(1, highest), 3, Scale::plain), 40, lines);
    }

    private List<NodeStates.Sample> samplesOf(int node) {
        return outcomes.states().stream()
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
        for (Operation operation : outcomes.history()) {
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

    private Panel answers() {
        List<Point> ok = rate(Outcome.OK);
        List<Point> unknown = rate(Outcome.UNKNOWN);
        List<Point> failed = rate(Outcome.FAIL);
        List<Point> both = sum(ok, unknown);
        double highest = sum(both, failed).stream().mapToDouble(Point::y).max().orElse(1);
        return new Panel(
                "operations a second",
                "",
                Scale.linear(Math.max(1, highest), 4, Scale::plain),
                80,
                List.of(
                        new Mark.Bars("ok", "answered", ANSWERED, ok, List.of(), BIN_SECONDS),
                        new Mark.Bars("unknown", "outcome unknown", UNKNOWN, unknown, ok, BIN_SECONDS),
                        new Mark.Bars("failed", "failed", FAILED, failed, both, BIN_SECONDS)));
    }

    private static List<Point> sum(List<Point> one, List<Point> other) {
        List<Point> sums = new ArrayList<>();
        for (int i = 0; i < one.size(); i++) {
            sums.add(new Point(one.get(i).x(), one.get(i).y() + other.get(i).y()));
        }
        return sums;
    }

    private Panel latency() {
        List<Point> median = latencies(0.5);
        List<Point> p99 = latencies(0.99);
        return new Panel(
                "latency",
                "of answered operations",
                Scale.millis(1, p99.stream().mapToDouble(Point::y).max().orElse(10)),
                80,
                List.of(
                        new Mark.Line("median", "median", MEDIAN, median, 2 * BIN_SECONDS),
                        new Mark.Line("p99", "99 %", P99, p99, 2 * BIN_SECONDS)));
    }

    private List<Point> latencies(double share) {
        return perBin(operation -> operation.outcome() == Outcome.OK, false, sent -> {
            double[] millis = sent.stream()
                    .mapToDouble(operation -> (operation.returnedNanos() - operation.invokedNanos()) / 1e6)
                    .sorted()
                    .toArray();
            return millis[(int) (share * (millis.length - 1))];
        });
    }

    private Panel node(int node) {
        List<Mark> lanes = new ArrayList<>();
        STATES.forEach((state, style) -> {
            String label = state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            lanes.add(lane(node, label, style, 1, sample -> sample.state() == state));
        });
        lanes.add(lane(node, "cut off from a majority", CUT, CUT_HEIGHT, NodeStates.Sample::cutOff));
        lanes.removeIf(lane -> lane.points().isEmpty());
        return new Panel("n" + node, "", new Scale(0, 1, false, List.of(), Scale::plain), 16, lanes);
    }

    /** Draws the times at which a node was in a state. Each sample counts until the node's next sample. */
    private Mark lane(int node, String label, Style style, double height, Predicate<NodeStates.Sample> wanted) {
        List<NodeStates.Sample> samples = samplesOf(node);
        double width = NodeStates.EVERY_MILLIS / 1e3;
        List<Point> points = new ArrayList<>();
        for (int i = 0; i < samples.size(); i++) {
            double from = secondsOf(samples.get(i).nanos());
            double to = i + 1 < samples.size() ? secondsOf(samples.get(i + 1).nanos()) : from + width;
            boolean isWanted = wanted.test(samples.get(i));
            for (double at = from; isWanted && at < Math.min(to, seconds); at += width) {
                points.add(new Point(at + width / 2, height));
            }
        }
        return new Mark.Bars(label.replace(' ', '-') + "-n" + node, label, style, points, List.of(), width * 1.05);
    }

    Optional<String> staleness() {
        List<StalenessChecker.Age> ages = StalenessChecker.ages(outcomes.history());
        if (ages.isEmpty()) {
            return Optional.empty();
        }
        List<Point> proven = stalest(ages, StalenessChecker.Age::provenMillis);
        List<Point> real = stalest(ages, StalenessChecker.Age::trueMillis);
        double highest = proven.stream().mapToDouble(Point::y).max().orElse(10);
        Panel panel = new Panel(
                "staleness",
                "",
                Scale.millis(1, highest),
                110,
                List.of(
                        new Mark.Line("proven", "proven", P99, proven, 2 * BIN_SECONDS),
                        new Mark.Line("true", "true", MEDIAN, real, 2 * BIN_SECONDS)));
        return Optional.of(
                new TimeChart("staleness", "Staleness of answers over time", seconds, bands(), List.of(panel)).svg());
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

    /** A chart of a problem, with its caption. */
    record Objection(String svg, String caption) {}

    /**
     * Draws the first problem: either the operations that it names, with the concurrent operations on the same keys, or
     * the checker's own picture.
     */
    Optional<Objection> objection(List<CheckResult> bad) {
        for (CheckResult result : bad) {
            for (String problem : result.problems()) {
                Set<Integer> named = Operation.namedIn(problem);
                if (!named.isEmpty()) {
                    return Optional.of(objection(result.checker(), named));
                }
            }
            if (!result.picture().isEmpty()) {
                return Optional.of(objection(result.checker(), result.picture()));
            }
        }
        return Optional.empty();
    }

    private Objection objection(String checker, List<Stretch> picture) {
        long from = picture.stream().mapToLong(Stretch::fromNanos).min().orElse(0);
        long to = picture.stream().mapToLong(Stretch::toNanos).max().orElse(1);
        Map<String, List<LaneChart.Span>> lanes = new LinkedHashMap<>();
        for (Stretch each : picture) {
            double began = (each.fromNanos() - from) / 1e6;
            double ended = (each.toNanos() - from) / 1e6;
            lanes.computeIfAbsent(each.lane(), lane -> new ArrayList<>())
                    .add(new LaneChart.Span(
                            ANSWERED,
                            began,
                            ended,
                            each.words(),
                            String.format(Locale.ROOT, "%s: %.0f to %.0f ms", each.words(), began, ended)));
        }
        String svg = new LaneChart(
                        "objection",
                        "Holders over time",
                        "milliseconds",
                        (to - from) / 1e6 * 1.04,
                        lanes.entrySet().stream()
                                .map(lane -> new LaneChart.Lane(lane.getKey(), lane.getValue()))
                                .toList())
                .svg();
        return new Objection(
                svg,
                String.format(
                        Locale.ROOT,
                        "The problem that the checker \"%s\" found. The left edge is %.1f s after the start.",
                        checker,
                        secondsOf(from)));
    }

    private Objection objection(String checker, Set<Integer> named) {
        List<Operation> guilty = outcomes.history().stream()
                .filter(operation -> named.contains(operation.index()))
                .toList();
        long from = guilty.stream().mapToLong(Operation::invokedNanos).min().orElse(0);
        long to = guilty.stream().mapToLong(Operation::returnedNanos).max().orElse(1);
        Set<String> keys =
                guilty.stream().map(operation -> operation.action().key()).collect(Collectors.toSet());
        List<Operation> beside = outcomes.history().stream()
                .filter(operation -> !named.contains(operation.index())
                        && keys.contains(operation.action().key())
                        && operation.invokedNanos() <= to
                        && operation.returnedNanos() >= from)
                .limit(NEIGHBOURS)
                .toList();
        double margin = Math.max(1, (to - from) / 1e6 * 0.04);
        Map<Integer, List<Operation>> byProcess = new TreeMap<>();
        for (List<Operation> each : List.of(guilty, beside)) {
            each.forEach(operation -> byProcess
                    .computeIfAbsent(operation.process(), process -> new ArrayList<>())
                    .add(operation));
        }
        List<LaneChart.Lane> lanes = new ArrayList<>();
        byProcess.forEach((process, operations) -> {
            operations.sort(Comparator.comparingLong(Operation::invokedNanos));
            lanes.add(new LaneChart.Lane(
                    "process " + process,
                    operations.stream()
                            .map(operation -> span(operation, named, from, margin))
                            .toList()));
        });
        String svg = new LaneChart(
                        "objection", "Operations over time", "milliseconds", (to - from) / 1e6 + 2 * margin, lanes)
                .svg();
        return new Objection(
                svg,
                "The operations that the checker \"" + checker
                        + "\" names are hatched; the others used the same keys at that time. Each bar runs from a"
                        + " request to its answer. Hover over a bar for details.");
    }

    private LaneChart.Span span(Operation operation, Set<Integer> named, long from, double margin) {
        return new LaneChart.Span(
                named.contains(operation.index()) ? FAILED : ANSWERED,
                (operation.invokedNanos() - from) / 1e6 + margin,
                (operation.returnedNanos() - from) / 1e6 + margin,
                "#" + operation.index() + " " + operation.action().name(),
                operation.describe(outcomes.originNanos()));
    }
}
