package io.lockstep.jepsen.timeline;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One row of the timeline.
 *
 * @param source a copy or the check for a line that it printed, or else {@link #STORE} or {@link #FAULT}
 * @param copy the name of the copy that it concerns, or empty
 * @param keys the keys that it concerns
 * @param related the rows that a reader needs in order to understand this one
 */
public record Entry(
        double seconds, String source, String text, String copy, List<Bytes> keys, Weight weight, List<Entry> related) {
    public static final String STORE = "store";
    public static final String FAULT = "fault";

    private static final Pattern QUOTED = Pattern.compile("`([^`]*)`( \\([\\d,]+ bytes\\))?");

    /** How much a row says about its keys. */
    public enum Weight {
        READ,
        ROUTINE,
        /** A correct program meets this too, but must react to it. */
        NOTABLE,
        /** Some correct programs do this on purpose. */
        SUSPICIOUS,
        /** A copy has missed, repeated or undone a change. */
        HARMFUL
    }

    /** Creates a row that the store has no part in. */
    public static Entry of(double seconds, String source, String text) {
        return new Entry(seconds, source, text, source, List.of(), Weight.ROUTINE, List.of());
    }

    static Entry ofStore(double seconds, String copy, String text, List<Bytes> keys) {
        return new Entry(seconds, STORE, text, copy, keys, Weight.ROUTINE, List.of());
    }

    static Entry ofRead(double seconds, String copy, String text, Bytes key) {
        return new Entry(seconds, STORE, text, copy, List.of(key), Weight.READ, List.of());
    }

    static String nameOf(int copy) {
        return copy == 0 ? "check" : "copy " + copy;
    }

    Entry with(String more) {
        return with(more, weight, List.of());
    }

    /** Returns this row with more words, and at least this weight. */
    Entry with(String more, Weight atLeast, List<Entry> moreRelated) {
        return new Entry(
                seconds,
                source,
                text + more,
                copy,
                keys,
                weight.compareTo(atLeast) > 0 ? weight : atLeast,
                Stream.concat(related.stream(), moreRelated.stream().map(Entry::alone))
                        .toList());
    }

    /** Identifies the row, without the chain of rows that it refers to. */
    Entry alone() {
        return new Entry(seconds, source, text, copy, keys, weight, List.of());
    }

    public boolean isUnusual() {
        return weight.compareTo(Weight.ROUTINE) > 0;
    }

    boolean isPrinted() {
        return !source.equals(STORE) && !source.equals(FAULT);
    }

    /** Returns the printed line, or the keys and values of a row of the store. */
    Stream<String> usersText() {
        return isPrinted()
                ? Stream.of(text)
                : Stream.concat(
                        keys.stream().map(Bytes::text),
                        QUOTED.matcher(text).results().map(part -> part.group(1)));
    }

    /** Rows are of one kind if they differ only in their numbers and values. */
    String kind() {
        String words = isPrinted() ? text : QUOTED.matcher(text).replaceAll("");
        return weight
                + Bytes.withoutNumbers(words)
                + (keys.isEmpty() ? "" : keys.getFirst().family());
    }

    public String format() {
        return String.format(Locale.ROOT, "%6.1f s  %-7s %s", seconds, source, text);
    }
}
