package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Entry.Weight;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the rows that say the same about many keys at one instant, as those of a large transaction do. */
final class RepeatedRows {
    /** Up to this many keys keep their own rows. */
    private static final int MAX_SEPARATE_KEYS = 3;

    private static final Pattern QUOTED = Pattern.compile("`[^`]*`( \\([\\d,]+ bytes\\))?");

    private final Map<Sentence, Set<Bytes>> keys = new HashMap<>();

    /** A row without its keys and values. */
    private record Sentence(double seconds, String words) {
        static Sentence of(Entry row) {
            return new Sentence(row.seconds(), QUOTED.matcher(row.text()).replaceAll(""));
        }
    }

    RepeatedRows(List<Entry> entries) {
        entries.stream()
                .filter(row -> row.keys().size() == 1)
                .forEach(row -> keys.computeIfAbsent(Sentence.of(row), same -> new HashSet<>())
                        .addAll(row.keys()));
    }

    /** Returns whether one of the shown rows already stands for this one. */
    boolean isCovered(Entry row, Collection<Entry> shown) {
        return otherKeys(row) > 0 && shown.stream().map(Sentence::of).anyMatch(Sentence.of(row)::equals);
    }

    /** Adds to a row how many others it stands for. */
    Entry withCount(Entry row) {
        int others = otherKeys(row);
        return others == 0 ? row : row.with(" (likewise for " + others + " other keys)", Weight.ROUTINE, List.of());
    }

    private int otherKeys(Entry row) {
        int count = keys.getOrDefault(Sentence.of(row), Set.of()).size();
        return count > MAX_SEPARATE_KEYS ? count - 1 : 0;
    }
}
