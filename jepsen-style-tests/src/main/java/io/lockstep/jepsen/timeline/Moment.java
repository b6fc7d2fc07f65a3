package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Entry.Weight;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * The row around which a report opens. Often only the final check fails, long after the mistake, so the choice rests
 * on the store's unusual events, and on the keys that the failure names. A fault alone is no evidence.
 *
 * @param reason says why this row was chosen
 */
record Moment(Entry entry, String reason) {
    /** A named key lifts an event above those of the next weight. */
    private static final int PER_WEIGHT = 4;

    private static final int NAMED_KEY = 5;
    private static final int FAILED_COPY = 2;

    static Moment choose(List<Entry> entries, Failure failure) {
        List<Entry> ofStore = entries.stream()
                .filter(entry ->
                        entry.source().equals(Entry.STORE) && !entry.copy().isEmpty())
                .filter(entry ->
                        entry.seconds() <= failure.seconds() && !entry.copy().equals(Entry.nameOf(0)))
                .toList();
        return ofStore.stream()
                .filter(Entry::isUnusual)
                .max(Comparator.comparingInt((Entry entry) -> score(entry, failure))
                        .thenComparingDouble(entry -> tieBreak(entry, failure)))
                .map(entry -> unusual(entry, failure))
                .or(() -> ofStore.stream()
                        .filter(entry -> isNamed(entry, failure))
                        .reduce((earlier, later) -> later)
                        .map(entry -> new Moment(
                                entry, "The last use of a key that the failure names was " + at(entry) + ".")))
                .orElseGet(() -> withoutEvidence(entries, failure));
    }

    private static int score(Entry entry, Failure failure) {
        return PER_WEIGHT * entry.weight().ordinal()
                + (isNamed(entry, failure) ? NAMED_KEY : 0)
                + (entry.copy().equals(failure.name()) ? FAILED_COPY : 0);
    }

    /** The first harm may have caused the later ones. Of harmless events, the one closest to the failure says most. */
    private static double tieBreak(Entry entry, Failure failure) {
        return entry.weight() == Weight.NOTABLE ? entry.seconds() - failure.seconds() : -entry.seconds();
    }

    private static boolean isNamed(Entry entry, Failure failure) {
        return entry.keys().stream().anyMatch(failure::names);
    }

    private static Moment unusual(Entry entry, Failure failure) {
        String named = isNamed(entry, failure) ? ", on a key that the failure names," : "";
        String caveat = entry.weight() == Weight.NOTABLE ? " A correct program can meet this too." : "";
        return new Moment(entry, "The store's most unusual event" + named + " was " + at(entry) + "." + caveat);
    }

    private static String at(Entry entry) {
        return String.format(Locale.ROOT, "at %.1f s: %s", entry.seconds(), entry.text());
    }

    /** The check runs after the recovery, so the seconds before it would be empty. */
    private static Moment withoutEvidence(List<Entry> entries, Failure failure) {
        Entry last = entries.stream()
                .filter(entry ->
                        entry.seconds() <= failure.seconds() && entry.copy().startsWith("copy"))
                .reduce((earlier, later) -> later)
                .orElseGet(() -> Entry.of(failure.seconds(), failure.name(), failure.description()));
        return new Moment(
                last,
                "The store showed nothing unusual, so these are the program's last steps. The cause may be earlier.");
    }
}
