package io.lockstep.jepsen.timeline;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows of the timeline that fit on the first screen of a report. It has the chosen {@link Moment} with the rows
 * that explain it, and the faults of that time. Other rows compete for the remaining space: they rank higher if they
 * are close to those, concern the same copy or key, or are of a kind that is rare in the run.
 *
 * @param seconds the time of the chosen moment
 * @param reason says why the excerpt shows this part of the run
 */
public record Excerpt(double seconds, String reason, List<Entry> entries) {
    /** The lines that a window of 1280 by 800 pixels has left, and the characters of text in each. */
    static final int MAX_LINES = 25;

    private static final int LINE_CHARS = 104;
    private static final int MAX_PRINTED_CHARS = 2 * LINE_CHARS - 1;
    private static final double SECONDS_BEFORE = 15;
    private static final double SECONDS_AFTER = 8;
    /** A fault may note its beginning just after its first effect. */
    private static final double SAME_TIME_SECONDS = 0.5;

    /** A copy often notices a fault only when it is over. */
    private static final double JUST_BEFORE_SECONDS = 2;

    private static final int MAX_CANDIDATES = 2000;
    private static final int MAX_FAULTS = 3;
    private static final int MAX_EQUAL_ROWS = 2;
    /** After a lost answer, this many of the copy's next rows show how it reacted. */
    private static final int REACTION_ROWS = 5;

    private static final Pattern NUMBER = Pattern.compile("\\p{XDigit}{8,}|\\d+");

    /** The rows of a fault's beginning and end. */
    public record Fault(Entry begin, Entry end) {}

    /** @param entries the printed lines and the store's events, in time order */
    public static Excerpt of(List<Entry> entries, List<Fault> faults, Failure failure) {
        Moment moment = Moment.choose(entries, failure);
        Entry chosen = moment.entry();
        Set<Entry> rows = new LinkedHashSet<>(List.of(chosen.alone()));
        rows.addAll(chosen.related());
        List<Entry> core = List.copyOf(rows);
        concurrent(faults, core).forEach(fault -> rows.addAll(List.of(fault.begin(), fault.end())));
        entries.stream()
                .filter(entry ->
                        entry.source().equals(failure.name()) && !entry.text().isBlank())
                .reduce((earlier, later) -> later)
                .ifPresent(rows::add);
        rows.add(Entry.of(rowsEnd(entries, failure), failure.name(), "[" + failure.description() + "]"));
        List<Entry> reaction = reaction(entries, chosen);
        RepeatedRows repeated = new RepeatedRows(entries);
        fill(rows, reaction, repeated);
        fill(
                rows,
                ranked(entries, Stream.concat(core.stream(), reaction.stream()).toList()),
                repeated);
        return new Excerpt(
                chosen.seconds(),
                moment.reason(),
                rows.stream()
                        .sorted(Comparator.comparingDouble(Entry::seconds).thenComparingInt(row -> order(entries, row)))
                        .map(repeated::withCount)
                        .map(Excerpt::shortened)
                        .toList());
    }

    /** Returns what the copy did next, if the chosen row is a write whose answer was lost. */
    private static List<Entry> reaction(List<Entry> entries, Entry chosen) {
        if (!chosen.text().endsWith(Entry.NO_ANSWER)) {
            return List.of();
        }
        return entries.stream()
                .filter(entry ->
                        entry.seconds() > chosen.seconds() && entry.copy().equals(chosen.copy()))
                .filter(entry -> !entry.text().isBlank())
                .limit(REACTION_ROWS)
                .map(Entry::alone)
                .toList();
    }

    /** Returns the closest faults during or just before the core's rows, or else the last recent one. */
    private static List<Fault> concurrent(List<Fault> faults, List<Entry> core) {
        double from = core.stream().mapToDouble(Entry::seconds).min().orElseThrow();
        List<Fault> recent = faults.stream()
                .filter(fault -> fault.begin().seconds() <= core.get(0).seconds() + SAME_TIME_SECONDS)
                .filter(fault -> distance(fault, core) <= SECONDS_BEFORE)
                .sorted(Comparator.comparingDouble(fault -> distance(fault, core)))
                .limit(MAX_FAULTS)
                .toList();
        List<Fault> overlapping = recent.stream()
                .filter(fault -> fault.end().seconds() >= from - JUST_BEFORE_SECONDS)
                .toList();
        return overlapping.isEmpty() ? recent.stream().limit(1).toList() : overlapping;
    }

    /** Lines that were read at once have the same time. */
    private static int order(List<Entry> entries, Entry row) {
        int index = entries.indexOf(row);
        return index < 0 ? entries.size() : index;
    }

    /** The last lines may be read just after the exit. */
    private static double rowsEnd(List<Entry> entries, Failure failure) {
        return entries.stream()
                .filter(entry -> entry.source().equals(failure.name()))
                .mapToDouble(Entry::seconds)
                .reduce(failure.seconds(), Math::max);
    }

    private static double distance(Fault fault, List<Entry> core) {
        return core.stream()
                .mapToDouble(row -> Math.max(
                        fault.begin().seconds() - row.seconds(),
                        row.seconds() - fault.end().seconds()))
                .min()
                .orElseThrow();
    }

    private static double distance(Entry entry, List<Entry> core) {
        return core.stream()
                .mapToDouble(row -> Math.abs(row.seconds() - entry.seconds()))
                .min()
                .orElseThrow();
    }

    private static List<Entry> ranked(List<Entry> entries, List<Entry> core) {
        Entry chosen = core.get(0);
        Map<String, Long> counts =
                entries.stream().collect(Collectors.groupingBy(Excerpt::kind, Collectors.counting()));
        Map<Entry, Double> scores = new LinkedHashMap<>();
        entries.stream()
                .filter(entry -> !entry.text().isBlank())
                .filter(entry -> entry.seconds() >= chosen.seconds() - SECONDS_BEFORE || distance(entry, core) < 1)
                .filter(entry -> entry.seconds() <= chosen.seconds() + SECONDS_AFTER || distance(entry, core) < 1)
                .sorted(Comparator.comparingDouble(entry -> distance(entry, core)))
                .limit(MAX_CANDIDATES)
                .forEach(entry -> scores.put(entry.alone(), score(entry, core, counts.getOrDefault(kind(entry), 1L))));
        return scores.entrySet().stream()
                .sorted(Map.Entry.<Entry, Double>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Each point is worth being e times closer, or e² times rarer. */
    private static double score(Entry entry, List<Entry> core, long ofItsKind) {
        Entry chosen = core.get(0);
        boolean later = entry.seconds() > chosen.seconds();
        boolean sameCopy = entry.copy().equals(chosen.copy());
        boolean sameKey = !Collections.disjoint(entry.keys(), chosen.keys());
        return (entry.isUnusual() && (sameCopy || sameKey || entry.copy().isEmpty()) ? 3 : 0)
                - (later ? 0.5 : 0)
                + (entry.source().equals(Entry.STORE) ? 0 : 1)
                + (sameCopy ? 1 : 0)
                + (sameKey ? 1 : 0)
                - Math.log(ofItsKind) / 2
                - Math.log(0.3 + distance(entry, core))
                - Math.log(1 + Math.abs(entry.seconds() - chosen.seconds())) / 2;
    }

    /** Rows are of one kind if they differ only in their numbers. */
    private static String kind(Entry entry) {
        return NUMBER.matcher(entry.text()).replaceAll("#");
    }

    private static void fill(Set<Entry> rows, List<Entry> ranked, RepeatedRows repeated) {
        int lines =
                rows.stream().map(repeated::withCount).mapToInt(Excerpt::lines).sum();
        for (Entry next : ranked) {
            long equal = rows.stream()
                    .filter(row ->
                            row.source().equals(next.source()) && row.text().equals(next.text()))
                    .count();
            int needed = lines(repeated.withCount(next));
            if (lines + needed <= MAX_LINES
                    && equal < MAX_EQUAL_ROWS
                    && !repeated.isCovered(next, rows)
                    && rows.add(next)) {
                lines += needed;
            }
        }
    }

    private static int lines(Entry row) {
        return 1 + shortened(row).text().length() / LINE_CHARS;
    }

    /** The store's rows are bounded already, and their end matters. */
    private static Entry shortened(Entry row) {
        String text = row.text();
        return row.source().equals(Entry.STORE) || text.codePointCount(0, text.length()) <= MAX_PRINTED_CHARS
                ? row
                : Entry.of(
                        row.seconds(),
                        row.source(),
                        text.substring(0, text.offsetByCodePoints(0, MAX_PRINTED_CHARS - 1)) + "…");
    }
}
