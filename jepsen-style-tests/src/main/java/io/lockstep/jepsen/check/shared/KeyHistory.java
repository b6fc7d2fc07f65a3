package io.lockstep.jepsen.check.shared;

import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.SiteRestore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The history of one shared key: its writes, the operations that saw each value, and its final state at the first
 * member.
 */
final class KeyHistory {
    final String key;
    final SharedPrefix prefix;
    final List<KeyWrite> writes = new ArrayList<>();
    /** The operations whose responses showed each value, as visible or in a conflict. */
    final Map<String, List<Operation>> sightings = new HashMap<>();
    /** The versions of the key's conflict at the end of the run; empty if it has none. */
    final List<ConflictingVersion> listed = new ArrayList<>();
    /** The visible value at the end of the run; null if the key is absent. */
    final @Nullable String visible;

    private final FinalSiteState finalState;
    private final Map<String, KeyWrite> puts = new HashMap<>();

    private KeyHistory(String key, FinalSiteState finalState) {
        this.key = key;
        this.prefix = SharedPrefix.of(key);
        this.finalState = finalState;
        this.visible = finalState.members().get(0).keys().get(key);
    }

    static Collection<KeyHistory> all(List<Operation> history, FinalSiteState finalState) {
        Map<String, KeyHistory> stories = new TreeMap<>();
        Function<String, KeyHistory> story =
                key -> stories.computeIfAbsent(key, absent -> new KeyHistory(key, finalState));
        for (Operation operation : history) {
            KeyWrite.of(operation).forEach(write -> story.apply(write.key()).add(write));
            if (operation.outcome() == Outcome.OK) {
                operation
                        .known()
                        .versions()
                        .forEach(seen -> story.apply(seen.key()).addRead(operation, seen.value()));
                operation
                        .known()
                        .rivals()
                        .forEach(seen -> story.apply(seen.key()).addRead(operation, seen.value()));
            }
        }
        FinalSiteState.Member first = finalState.members().get(0);
        first.keys().keySet().forEach(key -> stories.putIfAbsent(key, new KeyHistory(key, finalState)));
        first.rivals().forEach(rival -> story.apply(rival.key()).listed.add(rival));
        return stories.values();
    }

    private void add(KeyWrite write) {
        writes.add(write);
        if (write.value() != null) {
            puts.put(write.value(), write);
        }
    }

    private void addRead(Operation operation, @Nullable String value) {
        if (value != null) {
            sightings.computeIfAbsent(value, unseen -> new ArrayList<>()).add(operation);
        }
    }

    /** Returns the write of a value, or null if no write of it can have taken effect. */
    @Nullable
    KeyWrite putOf(@Nullable String value) {
        return puts.get(value);
    }

    List<Operation> sightingsOf(@Nullable String value) {
        return sightings.getOrDefault(value, List.of());
    }

    String siteOf(KeyWrite write) {
        return finalState.siteOf(write.operation());
    }

    /** Returns whether a value is visible, or listed in a conflict, at the end of the run. */
    boolean remains(@Nullable String value) {
        return value != null
                && (value.equals(visible) || listed.stream().anyMatch(rival -> Objects.equals(rival.value(), value)));
    }

    /** Returns whether a write has certainly taken effect, and no restore can have undone it. */
    boolean isDurable(KeyWrite write) {
        List<Operation> seen = sightingsOf(write.value());
        boolean happened = write.isAcknowledged() || !seen.isEmpty();
        return (happened && finalState.restoresDuring(write.operation()).isEmpty())
                || write.isConfirmedByPeer()
                || remains(write.value())
                || seen.stream().anyMatch(reader -> !finalState.siteOf(reader).equals(siteOf(write)));
    }

    /**
     * Returns whether the values that a write names as replaced must be gone at all sites. A site that joins as a copy
     * still shows old values whose versions it has discarded, so its writes can't replace those.
     */
    boolean replacesForGood(KeyWrite write) {
        return isDurable(write)
                && finalState.restoresDuring(write.operation()).stream()
                        .map(SiteRestore::copied)
                        .noneMatch(copied -> copied.contains(prefix));
    }
}
