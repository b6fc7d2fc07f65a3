package io.lockstep.node.serve.upkeep;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Finds the members whose state is corrupt, by comparing the hashes that the members computed for the same revision.
 */
final class StateHashVote {
    /** Returned instead of a member id if the hashes differ and no majority agrees. */
    static final long NOBODY_KNOWS = 0;

    private StateHashVote() {}

    /**
     * Returns the members that differ from a majority, or an empty list if all hashes are equal.
     *
     * @param hashes the hashes by member id, without the members that could not be compared
     * @param members the number of members in the cluster
     */
    static List<Long> corrupt(SortedMap<Long, Integer> hashes, int members) {
        Map<Integer, List<Long>> byHash = new LinkedHashMap<>();
        hashes.forEach((member, hash) ->
                byHash.computeIfAbsent(hash, first -> new ArrayList<>()).add(member));
        if (byHash.size() <= 1) {
            return List.of();
        }
        for (List<Long> agreeing : byHash.values()) {
            if (2 * agreeing.size() > members) {
                List<Long> others = new ArrayList<>(hashes.keySet());
                others.removeAll(agreeing);
                return List.copyOf(others);
            }
        }
        return Collections.singletonList(NOBODY_KNOWS);
    }
}
