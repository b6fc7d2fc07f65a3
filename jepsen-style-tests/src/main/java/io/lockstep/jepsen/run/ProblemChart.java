package io.lockstep.jepsen.run;

import io.lockstep.charts.Axis;
import io.lockstep.charts.Chart;
import io.lockstep.charts.LaneChart;
import io.lockstep.charts.LaneChart.Fill;
import io.lockstep.charts.LaneChart.Kind;
import io.lockstep.charts.LaneChart.Lane;
import io.lockstep.charts.LaneChart.Span;
import io.lockstep.jepsen.check.ChartInterval;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Draws the first problem that a checker found. */
final class ProblemChart {
    private static final String LABEL = "The first problem";
    private static final int NEIGHBOURS = 24;
    private static final Kind NAMED = new Kind("named by the checker", Fill.HATCHED);
    private static final Kind CONCURRENT = new Kind("on the same keys at that time", Fill.PALE);

    private final RunResult runResult;

    ProblemChart(RunResult runResult) {
        this.runResult = runResult;
    }

    /** A chart of a problem, with its caption. */
    record Figure(Chart chart, String caption) {}

    /**
     * Draws the first problem: either the operations that it names, with the concurrent operations on the same keys, or
     * the checker's own picture.
     */
    Optional<Figure> figure(List<CheckResult> bad) {
        for (CheckResult result : bad) {
            for (String problem : result.problems()) {
                Set<Integer> named = Operation.namedIn(problem);
                if (!named.isEmpty()) {
                    return Optional.of(figure(result.checker(), named));
                }
            }
            if (!result.picture().isEmpty()) {
                return Optional.of(figure(result.checker(), result.picture()));
            }
        }
        return Optional.empty();
    }

    private Figure figure(String checker, List<ChartInterval> picture) {
        long from = picture.stream().mapToLong(ChartInterval::fromNanos).min().orElse(0);
        Map<String, List<Span>> lanes = new LinkedHashMap<>();
        for (ChartInterval each : picture) {
            double began = (each.fromNanos() - from) / 1e6;
            double ended = (each.toNanos() - from) / 1e6;
            lanes.computeIfAbsent(each.lane(), lane -> new ArrayList<>())
                    .add(new Span(
                            NAMED,
                            began,
                            ended,
                            each.words(),
                            String.format(Locale.ROOT, "%s: %.0f to %.0f ms", each.words(), began, ended)));
        }
        Chart chart = new LaneChart(
                LABEL,
                Axis.linear("ms"),
                List.of(),
                lanes.entrySet().stream()
                        .map(lane -> new Lane(lane.getKey(), lane.getValue()))
                        .toList());
        return new Figure(
                chart,
                String.format(
                        Locale.ROOT,
                        "The problem that the checker \"%s\" found. The left edge is %.1f s after the start.",
                        checker,
                        (from - runResult.originNanos()) / 1e9));
    }

    private Figure figure(String checker, Set<Integer> named) {
        List<Operation> guilty = runResult.history().stream()
                .filter(operation -> named.contains(operation.index()))
                .toList();
        long from = guilty.stream().mapToLong(Operation::invokedNanos).min().orElse(0);
        long to = guilty.stream().mapToLong(Operation::returnedNanos).max().orElse(1);
        Set<String> keys =
                guilty.stream().map(operation -> operation.action().key()).collect(Collectors.toSet());
        List<Operation> concurrent = runResult.history().stream()
                .filter(operation -> !named.contains(operation.index())
                        && keys.contains(operation.action().key())
                        && operation.invokedNanos() <= to
                        && operation.returnedNanos() >= from)
                .limit(NEIGHBOURS)
                .toList();
        double margin = Math.max(1, (to - from) / 1e6 * 0.04);
        Map<Integer, List<Operation>> byProcess = new TreeMap<>();
        for (List<Operation> each : List.of(guilty, concurrent)) {
            each.forEach(operation -> byProcess
                    .computeIfAbsent(operation.process(), process -> new ArrayList<>())
                    .add(operation));
        }
        List<Lane> lanes = new ArrayList<>();
        byProcess.forEach((process, operations) -> {
            operations.sort(Comparator.comparingLong(Operation::invokedNanos));
            lanes.add(new Lane(
                    "process " + process,
                    operations.stream()
                            .map(operation -> span(operation, named, from, margin))
                            .toList()));
        });
        Chart chart =
                new LaneChart(LABEL, Axis.linear("ms").within(0, (to - from) / 1e6 + 2 * margin), List.of(), lanes);
        return new Figure(
                chart,
                "The operations that the checker \"" + checker
                        + "\" names are hatched; the others used the same keys at that time. Each bar runs from a"
                        + " request to its response. Hover over a bar for details.");
    }

    private Span span(Operation operation, Set<Integer> named, long from, double margin) {
        return new Span(
                named.contains(operation.index()) ? NAMED : CONCURRENT,
                (operation.invokedNanos() - from) / 1e6 + margin,
                (operation.returnedNanos() - from) / 1e6 + margin,
                "#" + operation.index() + " " + operation.action().name(),
                operation.describe(runResult.originNanos()));
    }
}
