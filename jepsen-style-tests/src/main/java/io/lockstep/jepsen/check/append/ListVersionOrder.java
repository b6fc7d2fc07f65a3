package io.lockstep.jepsen.check.append;

import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The appends and reads of one list, and the order of elements that the longest read shows. Every other read must be a
 * prefix of that one. This class finds the anomalies within one list, under the names that Adya and Elle use.
 */
final class ListVersionOrder {
    private final String name;
    private final ViolationCollector violations;
    private final Map<String, Transaction> writers = new HashMap<>();
    /**
     * The last element that each transaction appended. Other transactions must never see only a part of a transaction's
     * appends.
     */
    private final Map<Transaction, String> finals = new IdentityHashMap<>();

    private final List<Seen> reads = new ArrayList<>();
    private List<String> order = List.of();
    private final Map<String, Integer> places = new HashMap<>();

    /**
     * One read of the list.
     *
     * @param elements what the transaction read, without its own appends
     * @param whole what it read, with its own appends
     */
    record Seen(Transaction reader, List<String> elements, List<String> whole) {}

    ListVersionOrder(String name, ViolationCollector violations) {
        this.name = name;
        this.violations = violations;
    }

    void appended(Transaction writer, String element) {
        if (writers.putIfAbsent(element, writer) != null) {
            violations.inconclusive("%s was appended to %s twice: appends cannot be told apart", element, name);
        }
        finals.put(writer, element);
    }

    void read(Seen seen) {
        reads.add(seen);
    }

    /**
     * Derives the order of the elements, and checks the reads. Call it once, after all appends and reads are recorded.
     */
    void arrange() {
        reads.removeIf(read -> !hasValidElements(read));
        for (Seen read : reads) {
            if (read.whole().size() > order.size()) {
                order = read.whole();
            }
        }
        for (int place = 0; place < order.size(); place++) {
            places.putIfAbsent(order.get(place), place);
        }
        for (Seen read : reads) {
            if (!order.subList(0, read.whole().size()).equals(read.whole())) {
                violations.violation(
                        "incompatible-order: %s was read as %s and as %s: %s",
                        name, read.whole(), order, read.reader().label());
            }
        }
        checkDirtyUpdates();
        checkLostUpdates();
    }

    /** Checks the elements of a read. Returns false if one occurs twice, because such a read implies no order. */
    private boolean hasValidElements(Seen read) {
        Set<String> met = new HashSet<>();
        for (String element : read.whole()) {
            Transaction writer = writers.get(element);
            if (!met.add(element)) {
                violations.violation(
                        "duplicate-elements: %s has %s twice: %s",
                        name, element, read.reader().label());
            } else if (writer == null) {
                violations.violation(
                        "phantom: %s has %s, which nobody appended: %s",
                        name, element, read.reader().label());
            } else if (writer.outcome() == Outcome.FAIL) {
                violations.violation(
                        "G1a: %s has %s, whose transaction failed: %s; read by %s",
                        name, element, writer.label(), read.reader().label());
            }
        }
        if (!read.elements().isEmpty()) {
            String last = read.elements().get(read.elements().size() - 1);
            Transaction writer = writers.get(last);
            if (writer != null && !last.equals(finals.get(writer))) {
                violations.violation(
                        "G1b: %s ends with %s, after which its transaction appended more: %s; read by %s",
                        name, last, writer.label(), read.reader().label());
            }
        }
        return met.size() == read.whole().size();
    }

    private void checkDirtyUpdates() {
        for (int place = 0; place + 1 < order.size(); place++) {
            Transaction writer = writers.get(order.get(place));
            Transaction next = writers.get(order.get(place + 1));
            if (writer != null && next != null && writer.outcome() == Outcome.FAIL && next.outcome() != Outcome.FAIL) {
                violations.violation(
                        "dirty-update: to %s, %s was appended after %s, whose transaction failed: %s; %s",
                        name, order.get(place + 1), order.get(place), writer.label(), next.label());
            }
        }
    }

    private void checkLostUpdates() {
        Map<List<String>, Transaction> updates = new HashMap<>();
        for (Seen read : reads) {
            if (read.reader().outcome() != Outcome.OK || !finals.containsKey(read.reader())) {
                continue;
            }
            Transaction other = updates.putIfAbsent(read.elements(), read.reader());
            if (other != null && other != read.reader()) {
                violations.violation(
                        "lost-update: both read %s as %s and appended to it: %s; %s",
                        name, read.elements(), other.label(), read.reader().label());
            }
        }
    }

    /**
     * Adds the dependencies that this list implies.
     *
     * @param happened the transactions that are known to have taken effect
     */
    void dependencies(Set<Transaction> happened, DependencyGraph into) {
        // An append that took effect but was never read comes after all appends that were read.
        List<String> unread = new ArrayList<>();
        writers.forEach((element, writer) -> {
            if (!places.containsKey(element) && happened.contains(writer)) {
                unread.add(element);
            }
        });
        for (int place = 0; place < order.size(); place++) {
            String element = order.get(place);
            for (String next : after(place, unread)) {
                into.add(
                        writers.get(element),
                        writers.get(next),
                        DependencyGraph.Kind.WW,
                        () -> "appended " + element + " to " + name + " before " + next + " was appended by");
            }
        }
        for (Seen read : reads) {
            int place = -1;
            if (!read.elements().isEmpty()) {
                String last = read.elements().get(read.elements().size() - 1);
                place = places.getOrDefault(last, -1);
                into.add(
                        writers.get(last),
                        read.reader(),
                        DependencyGraph.Kind.WR,
                        () -> "appended " + last + " to " + name + ", which was read by");
            }
            for (String next : after(place, unread)) {
                into.add(
                        read.reader(),
                        writers.get(next),
                        DependencyGraph.Kind.RW,
                        () -> "read " + name + " without " + next + ", which was appended by");
            }
        }
    }

    private List<String> after(int place, List<String> unread) {
        return place + 1 < order.size() ? List.of(order.get(place + 1)) : unread;
    }

    /** Returns the transactions whose appends were read. They took effect, even if their outcome is unknown. */
    Set<Transaction> seenWriters() {
        Set<Transaction> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (String element : order) {
            Transaction writer = writers.get(element);
            if (writer != null) {
                seen.add(writer);
            }
        }
        return seen;
    }
}
