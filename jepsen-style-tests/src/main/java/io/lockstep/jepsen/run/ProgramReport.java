package io.lockstep.jepsen.run;

import io.lockstep.charts.HtmlPage;
import io.lockstep.charts.LaneChart.Fill;
import io.lockstep.charts.LaneChart.Kind;
import io.lockstep.charts.LaneChart.Lane;
import io.lockstep.charts.LaneChart.Span;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.run.ProgramOutput.Line;
import io.lockstep.jepsen.timeline.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The HTML report of a run of the user's program: its output on the timeline of the faults. */
final class ProgramReport {
    private static final Kind PRINTS = new Kind("prints a line", Fill.SOLID);
    private static final Kind PAUSED = new Kind("paused", Fill.STRIPED);
    private static final Kind CUT_OFF = new Kind("cut off", Fill.UNDERLINE);
    private static final Kind UNANSWERED = new Kind("gets no answers", Fill.DOTTED);
    private static final Kind KILLED = new Kind("killed", Fill.HOLLOW);
    private static final Kind FAILS = new Kind("has failed", Fill.HATCHED);
    private static final int MAX_EXCERPT_CHARS = 80;

    private final RunResult runResult;
    private final List<ProgramExit> exits;
    private final ProgramTimeline timeline;
    private final List<Line> lines;
    private final List<FaultRecord> faults;
    private final ReportCharts charts;
    private final HtmlPage page;

    private ProgramReport(RunResult runResult, List<ProgramExit> exits, ProgramTimeline timeline) {
        this.timeline = timeline;
        this.runResult = runResult;
        this.exits = exits;
        this.lines = exits.stream()
                .flatMap(exit -> exit.lines().stream())
                .sorted(Comparator.comparingDouble(Line::seconds))
                .toList();
        this.faults = runResult.faults().stream().filter(FaultRecord::effective).toList();
        double seconds = exits.stream().mapToDouble(ProgramExit::seconds).max().orElse(0);
        this.charts = new ReportCharts(runResult, Duration.ofSeconds((long) seconds + 2), this::number);
        this.page =
                new HtmlPage(runResult.verdict() + ": " + runResult.options().title());
    }

    static String of(ProgramCoverage coverage, RunResult runResult, List<ProgramExit> exits, ProgramTimeline timeline) {
        return new ProgramReport(runResult, exits, timeline).write(coverage);
    }

    private String write(ProgramCoverage coverage) {
        head();
        timeline.excerpt().ifPresent(excerpt -> {
            page.paragraph(excerpt.reason());
            page.log(excerpt.rows().stream()
                    .map(row -> new HtmlPage.LogLine(row.entry().format(), row.named()))
                    .toList());
            page.paragraph("These rows are a selection. The timeline below has the others.");
        });
        page.verbatim(String.join("\n", coverage.lines()));
        aroundFaults();
        page.figure(
                charts.time()
                        .lanes(
                                "Output and faults",
                                exits.stream().map(this::lane).toList()),
                "The shaded areas are the faults, by their numbers. Point at a mark to read its line; the timeline lists them.");
        page.section(
                "Timeline",
                "Of very many events in the store, it has only those closest to the rows above, or to the end.");
        page.log(timeline.all().stream().map(ProgramReport::logLine).toList());
        page.figure("State of the nodes", charts.states(), "The role and the term that each node reported.");
        page.section("Repeat this run", "").verbatim(coverage.options().again());
        return page.end();
    }

    private void head() {
        page.headline("Your program under faults: " + runResult.verdict().name().toLowerCase(Locale.ROOT));
        if (runResult.verdict() == Verdict.VALID) {
            page.paragraph("Faults took effect while the program ran, and neither a copy nor the check failed.");
        }
        List<ProgramExit> failed = exits.stream()
                .filter(ProgramExit::failed)
                .sorted(Comparator.comparingDouble(ProgramExit::seconds))
                .toList();
        if (!failed.isEmpty()) {
            page.notice(failure(failed));
        }
        runResult.results().stream()
                .filter(result -> result.verdict() == Verdict.UNKNOWN)
                .forEach(result -> result.problems().forEach(page::notice));
    }

    /** One notice leaves the first screen to the excerpt, however many copies have failed. */
    private static String failure(List<ProgramExit> failed) {
        ProgramExit first = failed.get(0);
        String others = failed.stream().skip(1).map(ProgramExit::name).collect(Collectors.joining(", "));
        return first.describe()
                + (others.isEmpty() ? "" : " (also failed: " + others + ")")
                + first.lastLines(1).stream()
                        .map(line -> ". Its last line: " + line)
                        .collect(Collectors.joining());
    }

    private Lane lane(ProgramExit exit) {
        List<Span> spans = new ArrayList<>();
        for (FaultRecord fault : faults) {
            if (fault.kind().namesCopy() && victim(fault).equals(exit.name())) {
                spans.add(new Span(effect(fault.kind()), began(fault), ended(fault), "", fault.detail()));
            }
        }
        if (exit.failed()) {
            spans.add(new Span(FAILS, exit.seconds(), charts.time().seconds(), "", exit.describe()));
        }
        exit.lines().forEach(line -> spans.add(new Span(PRINTS, line.seconds(), line.seconds(), "", excerpt(line))));
        return new Lane(exit.name(), spans);
    }

    private static Kind effect(FaultKind kind) {
        return switch (kind) {
            case PAUSE_COPY -> PAUSED;
            case LOST_ANSWER -> UNANSWERED;
            case KILL_COPY -> KILLED;
            default -> CUT_OFF;
        };
    }

    /** The charts show a fault's number in the table, because its name does not fit above a short band. */
    private String number(FaultRecord fault) {
        return String.valueOf(faults.indexOf(fault) + 1);
    }

    /** Most mistakes show in the lines just before and after a fault. A fault of nodes concerns every copy. */
    private void aroundFaults() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("time", "fault", "its last line before", "meanwhile", "its next line"));
        for (FaultRecord fault : faults) {
            Predicate<Line> own =
                    line -> !fault.kind().namesCopy() || line.source().equals(victim(fault));
            Predicate<Line> others = fault.kind().namesCopy() ? own.negate() : own;
            Predicate<Line> later = line -> line.seconds() > began(fault);
            double nextFrom = fault.kind().namesCopy() ? began(fault) : ended(fault);
            rows.add(List.of(
                    String.format(Locale.ROOT, "%s: %.1f to %.1f s", number(fault), began(fault), ended(fault)),
                    fault.kind().label() + ": " + fault.detail(),
                    lastOf(lines.stream().filter(own.and(later.negate()))),
                    lastOf(lines.stream().filter(others.and(later).and(line -> line.seconds() < ended(fault)))),
                    lastOf(lines.stream()
                            .filter(own.and(line -> line.seconds() > nextFrom))
                            .limit(1))));
        }
        if (!faults.isEmpty()) {
            page.texts("What the program printed around each fault", rows);
        }
    }

    private static String lastOf(Stream<Line> some) {
        return some.reduce((earlier, next) -> next).map(ProgramReport::excerpt).orElse("–");
    }

    private static String excerpt(Line line) {
        String text = line.text();
        return text.codePointCount(0, text.length()) <= MAX_EXCERPT_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_EXCERPT_CHARS)) + "…";
    }

    private static HtmlPage.LogLine logLine(Entry row) {
        return new HtmlPage.LogLine(
                row.format(), row.isUnusual() || Set.of("", Entry.FAULT).contains(row.source()));
    }

    private static String victim(FaultRecord fault) {
        return "copy " + fault.nodes().get(0);
    }

    private double began(FaultRecord fault) {
        return charts.secondsOf(fault.beganNanos());
    }

    private double ended(FaultRecord fault) {
        return charts.secondsOf(fault.endedNanos());
    }
}
