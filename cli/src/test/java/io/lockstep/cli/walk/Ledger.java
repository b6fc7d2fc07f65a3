package io.lockstep.cli.walk;

import io.lockstep.client.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the clients were promised. Every put has a value of its own, so a value names its write. The ledger knows only
 * the responses that clients got, and nothing of the product's rules.
 */
final class Ledger {
    /** The acknowledged values that nobody has replaced, each with its key. They must be somewhere. */
    private final Map<String, String> owed = new LinkedHashMap<>();

    /** The values that an acknowledged write has replaced, and whether that write was a deletion. */
    private final Map<String, Boolean> replaced = new HashMap<>();

    /** The key of each acknowledged value. */
    private final Map<String, String> keys = new HashMap<>();

    /** For each machine, the replaced values that it has stopped serving. They must not come back there. */
    private final Map<WalkMachine, Set<String>> past = new HashMap<>();

    /** For each machine, what it served after the last step. */
    private final Map<WalkMachine, MachineObservation> served = new HashMap<>();

    /** The key that each acknowledged revision of each cluster id has changed, and how. */
    private final Map<List<Long>, String> revisions = new HashMap<>();

    private int written;

    Ledger copy() {
        Ledger copy = new Ledger();
        copy.owed.putAll(owed);
        copy.replaced.putAll(replaced);
        copy.keys.putAll(keys);
        past.forEach((place, values) -> copy.past.put(place, new HashSet<>(values)));
        copy.revisions.putAll(revisions);
        copy.written = written;
        return copy;
    }

    /** Returns a number that no earlier key or value has. */
    int nextNumber() {
        return ++written;
    }

    void put(String key, String value) {
        owed.put(value, key);
        keys.put(value, key);
    }

    /** A write at this machine was acknowledged with this previous value. */
    void replaced(String value, WalkMachine at, boolean byDeletion) {
        owed.remove(value);
        replaced.merge(value, byDeletion, Boolean::logicalOr);
        pastOf(at).add(value);
    }

    /** A write with an unknown outcome may have replaced any value of this key. */
    void perhapsReplaced(String key) {
        owed.values().removeIf(key::equals);
    }

    /** O3: within one cluster id, a revision names one change. */
    void acknowledged(long clusterId, long revision, String change) {
        String earlier = revisions.put(List.of(clusterId, revision), change);
        if (earlier != null) {
            throw new Violation(
                    "O3 one cluster id and revision name two changes", revision + " is " + earlier + " and " + change);
        }
    }

    long highestRevision() {
        return revisions.keySet().stream().mapToLong(id -> id.get(1)).max().orElse(0);
    }

    /** The walk did something after which the manual lets revisions repeat. */
    void allowRepeatedRevisions() {
        revisions.clear();
    }

    /** Stops expecting the values for which the test holds. */
    void excuse(Predicate<String> value) {
        owed.keySet().removeIf(value);
    }

    /** The machine was given other data on purpose, which may be older. */
    void allowOlderValues(WalkMachine at) {
        past.remove(at);
        served.remove(at);
    }

    /** A deleted key may come back with any of its values. */
    void allowDeletedKeys() {
        Set<String> deleted =
                replaced.keySet().stream().filter(replaced::get).map(keys::get).collect(Collectors.toSet());
        past.values().forEach(values -> values.removeIf(value -> deleted.contains(keys.get(value))));
    }

    /**
     * What a machine's disk holds. consistency.md: "A member that has crashed applies the end of its log again", so it
     * may show less than it has.
     */
    private Optional<MachineObservation> onDisk(WalkMachine place) {
        return place.seen()
                .map(observed -> isBehindItself(place, observed) && !place.hasLeader() ? served.get(place) : observed);
    }

    boolean holds(WalkMachine place, String value) {
        return onDisk(place)
                .filter(observed -> observed.conflicts().contains(value)
                        || observed.keys().values().stream()
                                .map(KeyValue::value)
                                .anyMatch(value::equals))
                .isPresent();
    }

    /** O1: each value that is owed is on some disk, or in one of the saved lists. */
    Optional<Violation> findLost(List<WalkMachine> places, String savedLists) {
        Set<String> held = new HashSet<>();
        places.forEach(place -> onDisk(place).ifPresent(observed -> {
            held.addAll(observed.data().values());
            held.addAll(observed.conflicts());
        }));
        List<String> lost = owed.entrySet().stream()
                .filter(write -> !held.contains(write.getKey()))
                .filter(write -> !savedLists.contains("\"value\":\"" + write.getKey() + '"'))
                .map(write -> write.getValue() + "=" + write.getKey())
                .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(new Violation("O1 acknowledged writes are gone, and in no list", lost.toString()));
    }

    /** O6: a machine does not serve a value again once it has served its replacement. */
    Optional<Violation> findReturned(WalkMachine place, MachineObservation observed) {
        return observed.data().entrySet().stream()
                .filter(key -> pastOf(place).contains(key.getValue()))
                .findFirst()
                .map(key -> new Violation(
                        replaced.get(key.getValue())
                                ? "O6 a deleted key is back"
                                : "O6 an older value hides the write that replaced it",
                        key + " at " + place));
    }

    /** Whether a machine has restarted, and has yet to apply its log as far as before. */
    boolean isBehindItself(WalkMachine place, MachineObservation observed) {
        MachineObservation before = served.get(place);
        return before != null && observed.status().revision() < before.status().revision();
    }

    /** Notes what a machine serves once a step has settled. */
    void settled(WalkMachine place, MachineObservation observed) {
        if (isBehindItself(place, observed)) {
            return;
        }
        MachineObservation before = served.put(place, observed);
        if (before != null) {
            Set<String> now = new HashSet<>(observed.data().values());
            before.data().values().stream()
                    .filter(value -> replaced.containsKey(value) && !now.contains(value))
                    .filter(value -> !observed.conflicts().contains(value))
                    .forEach(pastOf(place)::add);
        }
    }

    private Set<String> pastOf(WalkMachine place) {
        return past.computeIfAbsent(place, any -> new HashSet<>());
    }
}
