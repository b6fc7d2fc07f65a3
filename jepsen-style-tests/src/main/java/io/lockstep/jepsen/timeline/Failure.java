package io.lockstep.jepsen.timeline;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The first copy that has failed, or else the check.
 *
 * @param description how it ended
 */
public record Failure(String name, double seconds, String description) {
    private static final int MAX_LINES = 20;

    boolean isCheck() {
        return name.equals(Entry.nameOf(0));
    }

    /**
     * Returns the lines that describe the failure. A copy also prints lines about its ordinary work. So only its last
     * line and those after its last call count, and only if it has not printed such a line before.
     */
    List<Entry> message(List<Entry> entries) {
        List<Entry> lines =
                entries.stream().filter(row -> row.source().equals(name)).toList();
        double lastCall = entries.stream()
                .filter(row -> !isCheck() && !row.isPrinted() && row.copy().equals(name) && row.seconds() <= seconds)
                .mapToDouble(Entry::seconds)
                .reduce(Double.NEGATIVE_INFINITY, Math::max);
        long earlier = lines.stream().filter(line -> line.seconds() < lastCall).count();
        int first = Math.max(0, Math.min((int) earlier, lines.size() - 1));
        Set<String> ordinary = lines.stream().limit(first).map(Entry::kind).collect(Collectors.toSet());
        return lines.stream()
                .skip(Math.max(first, lines.size() - MAX_LINES))
                .filter(line -> !ordinary.contains(line.kind()))
                .toList();
    }
}
