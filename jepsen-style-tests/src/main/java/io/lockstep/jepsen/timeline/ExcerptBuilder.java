package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Entry.Weight;
import io.lockstep.jepsen.timeline.Excerpt.Fault;
import io.lockstep.jepsen.timeline.Excerpt.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fills the first screen of a report. Faults make unusual things happen to every program, so an unusual event is no
 * evidence of a mistake. The only evidence is what the failure {@linkplain Name names}.
 *
 * <p>The screen gets one example of each kind of row that concerns a name. Each example comes with the steps of its copy
 * just before and after it. If the failure names nothing, the screen gets the last faults, and claims nothing.
 */
final class ExcerptBuilder {
    /** The lines that a window of 1280 by 800 pixels has left, and the characters of text in each. */
    static final int MAX_LINES = 25;

    private static final int LINE_CHARS = 104;
    private static final int MAX_PRINTED_CHARS = 2 * LINE_CHARS - 1;
    private static final int MAX_NAMES = 3;
    private static final int MAX_LAST_ROWS = 5;

    /** Each name gets this many examples, before the others get more. */
    private static final int FIRST_EXAMPLES = 2;

    private static final int MAX_EXAMPLES = 5;

    /** If there are more rows of a kind, an example stands for them. */
    private static final int MAX_ROWS_OF_A_KIND = 2;

    /** On each side of an example, the screen gets at most this many of its copy's events in the store. */
    private static final int NEARBY_EVENTS = 4;

    private static final int NEARBY_LINES = 2;

    /** A fault may note its beginning just after its first effect. */
    private static final double SAME_TIME_SECONDS = 0.5;

    /** A copy often notices a fault only when it is over. */
    private static final double JUST_AFTER_SECONDS = 2;

    private final List<Entry> entries;
    private final Set<Bytes> expiringKeys;
    private final List<Fault> faults;
    private final Failure failure;
    private final Map<Entry, Integer> positions = new HashMap<>();
    /** How many rows each example stands for. */
    private final Map<Entry, Integer> counts = new HashMap<>();

    private final Set<Entry> shown = new LinkedHashSet<>();
    private int usedLines;

    ExcerptBuilder(StoreHistory store, List<Entry> printed, List<Fault> faults, Failure failure) {
        this.entries = Stream.concat(store.entries().stream(), printed.stream())
                .filter(row -> !row.text().isBlank())
                .sorted(Comparator.comparingDouble(Entry::seconds))
                .toList();
        this.expiringKeys = store.expiringKeys();
        this.faults = faults;
        this.failure = failure;
        for (int i = 0; i < entries.size(); i++) {
            positions.put(entries.get(i).alone(), i);
        }
    }

    Excerpt build() {
        List<Entry> output = entries.stream()
                .filter(row -> row.source().equals(failure.name()))
                .toList();
        // The last lines may be read just after the exit.
        double end = output.stream().mapToDouble(Entry::seconds).reduce(failure.seconds(), Math::max);
        Entry exit = Entry.of(end, failure.name(), "[" + failure.description() + "]");
        show(List.of(exit));
        show(output.reversed().stream().limit(1).toList());
        List<Entry> message = failure.message(entries);
        List<Entry> ofProgram = entries.stream()
                .filter(row -> row.seconds() <= end && !row.copy().equals(Entry.nameOf(0)) && !message.contains(row))
                .toList();
        List<Name> names = Name.in(message, ofProgram)
                .limit(MAX_NAMES)
                .sorted(Comparator.comparingInt(name -> name.rows().size()))
                .toList();
        return names.isEmpty() ? withoutEvidence(end) : about(names);
    }

    private Excerpt withoutEvidence(double end) {
        entries.reversed().stream()
                .filter(row -> row.copy().equals(failure.name()) && row.seconds() <= end)
                .filter(row -> row.isPrinted() || !(failure.isCheck() || isExpiring(row)))
                .limit(MAX_LAST_ROWS)
                .forEach(row -> show(List.of(row)));
        faults.reversed().stream()
                .filter(fault -> fault.begin().seconds() <= end)
                .limit(MAX_LAST_ROWS)
                .forEach(fault -> show(List.of(fault.begin(), fault.end())));
        return excerpt(
                end,
                "names no key or line of this run, so the report can't point to a cause. These rows show only the last"
                        + " faults and how the run ended. To see more, print the keys whose values are wrong.",
                List.of());
    }

    private Excerpt about(List<Name> names) {
        List<List<Entry>> examples = names.stream().map(this::examples).toList();
        names.forEach(name -> show(List.of(name.line())));
        examples.forEach(some -> some.stream().limit(FIRST_EXAMPLES).forEach(this::showWithRelated));
        for (List<Entry> some : examples) {
            some.stream().limit(MAX_EXAMPLES).forEach(this::showWithRelated);
            some.stream().limit(MAX_EXAMPLES).forEach(this::showSurroundings);
        }
        examples.forEach(some -> some.forEach(this::showWithRelated));
        return excerpt(
                examples.getFirst().getFirst().seconds(),
                "names " + names.stream().map(Name::quoted).collect(Collectors.joining(" and "))
                        + ". The marked rows concern " + (names.size() == 1 ? "it" : "them")
                        + ". The others show what happened just before and after, which may be unrelated.",
                names);
    }

    /** Returns examples of each kind of row: first the unusual ones, then changes, printed lines and reads. */
    private List<Entry> examples(Name name) {
        return name.rows().stream()
                .collect(Collectors.groupingBy(Entry::kind, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .sorted(Comparator.comparing(
                                (List<Entry> rows) -> rows.getFirst().weight())
                        .reversed()
                        .thenComparing(rows -> rows.getFirst().isPrinted())
                        .thenComparingInt(List::size))
                .flatMap(rows -> examplesOfOneKind(rows, name).stream())
                .toList();
    }

    /** The first harm may have caused the later ones. Otherwise the last row says most about the final state. */
    private List<Entry> examplesOfOneKind(List<Entry> rows, Name name) {
        if (rows.size() <= MAX_ROWS_OF_A_KIND) {
            return rows.reversed();
        }
        Entry example = rows.getFirst().weight() == Weight.HARMFUL ? rows.getFirst() : rows.getLast();
        counts.put(example.alone(), rows.size());
        return Stream.concat(rows.reversed().stream().filter(name::hasValueOf).limit(1), Stream.of(example))
                .distinct()
                .toList();
    }

    private void showWithRelated(Entry row) {
        show(Stream.concat(Stream.of(row), row.related().stream()).toList());
    }

    private void showSurroundings(Entry example) {
        if (!shown.contains(example.alone())) {
            return;
        }
        List<Entry> unusual = Stream.concat(Stream.of(example), example.related().stream())
                .filter(Entry::isUnusual)
                .toList();
        List<Fault> ofCopies = faultsDuring(unusual, true);
        (ofCopies.isEmpty() ? faultsDuring(unusual, false) : ofCopies)
                .forEach(fault -> show(List.of(fault.begin(), fault.end())));
        steps(example).forEach(step -> show(List.of(step)));
    }

    private List<Fault> faultsDuring(List<Entry> rows, boolean ofCopies) {
        return faults.stream()
                .filter(fault -> rows.stream()
                        .anyMatch(row -> fault.copy().equals(ofCopies ? row.copy() : "")
                                && row.seconds() >= fault.begin().seconds() - SAME_TIME_SECONDS
                                && row.seconds() <= fault.end().seconds() + JUST_AFTER_SECONDS))
                .toList();
    }

    /** Returns the different things that the example's copy did just before and after it, the closest first. */
    private List<Entry> steps(Entry example) {
        int at = position(example);
        List<Entry> steps = new ArrayList<>();
        for (List<Entry> side : List.of(entries.subList(0, at).reversed(), entries.subList(at + 1, entries.size()))) {
            Set<String> kinds = new HashSet<>(Set.of(example.kind()));
            for (boolean printed : List.of(false, true)) {
                side.stream()
                        .filter(row -> row.copy().equals(example.copy()))
                        .takeWhile(row -> !isAboutAnotherItem(row, example))
                        .filter(row -> row.isPrinted() == printed)
                        .filter(row -> !isExpiring(row) || shareLastPart(row, example))
                        .limit(printed ? NEARBY_LINES : NEARBY_EVENTS)
                        .filter(row -> kinds.add(row.kind()))
                        .forEach(steps::add);
            }
        }
        steps.sort(Comparator.comparingInt(step -> Math.abs(position(step) - at)));
        return steps;
    }

    /** Once a copy has moved from {@code done/17} to {@code done/18}, its steps say nothing about the former. */
    private static boolean isAboutAnotherItem(Entry row, Entry example) {
        return row.keys().size() == 1
                && example.keys().size() == 1
                && !row.keys().equals(example.keys())
                && row.keys()
                        .getFirst()
                        .family()
                        .equals(example.keys().getFirst().family());
    }

    /** A busy key with a TTL would otherwise crowd out the other steps. */
    private boolean isExpiring(Entry row) {
        return !row.keys().isEmpty() && expiringKeys.containsAll(row.keys());
    }

    /** Two keys such as {@code claim/17} and {@code done/17} belong together. */
    private static boolean shareLastPart(Entry row, Entry other) {
        return other.keys().stream()
                .map(Bytes::lastPart)
                .anyMatch(row.keys().getFirst().lastPart()::equals);
    }

    /** Adds all of these rows if they fit, or else none. */
    private void show(List<Entry> rows) {
        List<Entry> added = rows.stream()
                .map(Entry::alone)
                .filter(row -> !shown.contains(row))
                .distinct()
                .toList();
        int lines = added.stream()
                .mapToInt(row -> 1 + asShown(row).text().length() / LINE_CHARS)
                .sum();
        if (usedLines + lines <= MAX_LINES) {
            usedLines += lines;
            shown.addAll(added);
        }
    }

    private int position(Entry row) {
        return positions.getOrDefault(row.alone(), entries.size());
    }

    private Excerpt excerpt(double seconds, String reason, List<Name> names) {
        Set<Entry> named = names.stream()
                .flatMap(name -> Stream.concat(Stream.of(name.line()), name.rows().stream()))
                .map(Entry::alone)
                .collect(Collectors.toSet());
        return new Excerpt(
                seconds,
                (failure.isCheck() ? "The check " : "The failure of " + failure.name() + " ") + reason,
                shown.stream()
                        .sorted(Comparator.comparingDouble(Entry::seconds).thenComparingInt(this::position))
                        .map(row -> new Row(asShown(row), named.contains(row)))
                        .toList());
    }

    /** Shortens a printed line. The store's rows are bounded already, and their end matters. */
    private Entry asShown(Entry row) {
        String text = row.text();
        if (row.isPrinted() && text.codePointCount(0, text.length()) > MAX_PRINTED_CHARS) {
            text = text.substring(0, text.offsetByCodePoints(0, MAX_PRINTED_CHARS - 1)) + "…";
        }
        Integer count = counts.get(row);
        return Entry.of(row.seconds(), row.source(), count == null ? text : text + " [1 of " + count + " such rows]");
    }
}
