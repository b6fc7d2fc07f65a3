package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.run.ProgramOutput.Line;
import io.lockstep.jepsen.timeline.Entry;
import io.lockstep.jepsen.timeline.Excerpt;
import io.lockstep.jepsen.timeline.Failure;
import io.lockstep.jepsen.timeline.Observation;
import io.lockstep.jepsen.timeline.StoreHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The copies' lines, the faults and the store's events of one run, on one time axis. */
final class ProgramTimeline {
    /** The whole timeline has at most this many of the store's unusual events, and as many of its others. */
    static final int MAX_STORE_ROWS = 1000;

    private final RunResult runResult;
    private final List<ProgramExit> exits;
    private final StoreHistory store;
    private final Optional<Excerpt> excerpt;

    ProgramTimeline(RunResult runResult, List<ProgramExit> exits, List<Observation> observations) {
        this.runResult = runResult;
        this.exits = exits;
        this.store = StoreHistory.of(
                observations, exits.stream().collect(Collectors.toMap(ProgramExit::name, ProgramExit::seconds)));
        this.excerpt = exits.stream()
                .filter(exit -> exit.failed() && runResult.verdict() == Verdict.INVALID)
                .min(Comparator.comparingDouble(ProgramExit::seconds))
                .map(this::excerptBefore);
    }

    private Excerpt excerptBefore(ProgramExit exit) {
        return Excerpt.of(
                store,
                printed().toList(),
                runResult.faults().stream()
                        .filter(FaultRecord::effective)
                        .sorted(Comparator.comparingLong(FaultRecord::beganNanos))
                        .map(this::rows)
                        .toList(),
                new Failure(exit.name(), exit.seconds(), exit.describe()));
    }

    /** Returns the rows about the first failure, if the run is INVALID. */
    Optional<Excerpt> excerpt() {
        return excerpt;
    }

    /** Returns the excerpt for a terminal, or nothing. An arrow marks the rows that the failure names. */
    String excerptAsText() {
        return excerpt.map(found -> String.format("%n%s%n%n", found.reason())
                        + found.rows().stream()
                                .map(row ->
                                        (row.named() ? ">" : " ") + row.entry().format() + System.lineSeparator())
                                .collect(Collectors.joining()))
                .orElse("");
    }

    /** Returns the whole timeline. Of very many events in the store, it has those closest to the excerpt or the end. */
    List<Entry> all() {
        double focus = excerpt.map(Excerpt::seconds)
                .orElse(
                        store.entries().isEmpty()
                                ? 0
                                : store.entries().getLast().seconds());
        List<Entry> closestFirst = store.entries().stream()
                .sorted(Comparator.comparingDouble(row -> Math.abs(row.seconds() - focus)))
                .toList();
        return inOrder(Stream.of(
                        closestFirst.stream().filter(Entry::isUnusual).limit(MAX_STORE_ROWS),
                        closestFirst.stream().filter(row -> !row.isUnusual()).limit(MAX_STORE_ROWS),
                        printed(),
                        runResult.faults().stream()
                                .map(this::rows)
                                .flatMap(fault -> Stream.of(fault.begin(), fault.end())),
                        exits.stream().map(ProgramTimeline::end))
                .flatMap(rows -> rows));
    }

    private Stream<Entry> printed() {
        return exits.stream()
                .flatMap(exit -> exit.lines().stream())
                .map(line -> Entry.of(line.seconds(), line.source(), line.text()));
    }

    /** The last lines may be read just after the exit. */
    private static Entry end(ProgramExit exit) {
        double seconds = exit.lines().stream().mapToDouble(Line::seconds).reduce(exit.seconds(), Math::max);
        return Entry.of(seconds, "", exit.describe());
    }

    private Excerpt.Fault rows(FaultRecord fault) {
        String name = fault.kind().label();
        String begins = name + (fault.effective() ? " begins: " : " has no proven effect: ") + fault.detail();
        return new Excerpt.Fault(
                Entry.of(seconds(fault.beganNanos()), Entry.FAULT, begins),
                Entry.of(seconds(fault.endedNanos()), Entry.FAULT, name + " ends"),
                fault.effective() && fault.kind().namesCopy()
                        ? "copy " + fault.nodes().getFirst()
                        : "");
    }

    private double seconds(long nanos) {
        return (nanos - runResult.originNanos()) / 1e9;
    }

    private static List<Entry> inOrder(Stream<Entry> rows) {
        return rows.sorted(Comparator.comparingDouble(Entry::seconds)).toList();
    }
}
