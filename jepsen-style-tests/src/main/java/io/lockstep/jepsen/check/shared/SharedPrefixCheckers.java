package io.lockstep.jepsen.check.shared;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs all checkers for two sites that both write, and holds the two that need only the sites' final state. */
public final class SharedPrefixCheckers {
    private SharedPrefixCheckers() {}

    public static List<CheckResult> of(CheckerInput input, FinalSiteState finalState) {
        Collection<KeyHistory> keys = KeyHistory.all(input.history(), finalState);
        List<CheckResult> results = new ArrayList<>();
        results.add(sameState(input, finalState));
        results.add(new LostWriteChecker(finalState, input.originNanos()).check(keys));
        results.addAll(new ResurrectionChecker(input, finalState).check(keys));
        results.add(rest(finalState));
        return results;
    }

    /** Checks S7: all members of both sites have the same visible keys and the same conflicts. */
    private static CheckResult sameState(CheckerInput input, FinalSiteState finalState) {
        ViolationCollector violations = new ViolationCollector();
        FinalSiteState.Member first = finalState.members().get(0);
        for (int node = 2; node <= finalState.members().size(); node++) {
            FinalSiteState.Member other = finalState.members().get(node - 1);
            compare(first.keys(), other.keys(), node, violations);
            compare(conflicts(first), conflicts(other), node, violations);
        }
        // Count conflicts by their oldest version, which distinguishes successive conflicts of the same key.
        long seen = Stream.concat(
                        Stream.of(first.rivals()),
                        input.history().stream()
                                .filter(operation -> operation.outcome() == Outcome.OK)
                                .map(operation -> operation.known().rivals()))
                .flatMap(rivals -> byKey(rivals).values().stream())
                .map(versions -> versions.get(versions.size() - 1))
                .distinct()
                .count();
        if (seen == 0) {
            violations.inconclusive("no conflict was ever listed");
        }
        return violations.result(
                "same state",
                String.format(
                        "%d members with %d keys and %d open conflicts; %d conflicts were seen in all",
                        finalState.members().size(),
                        first.keys().size(),
                        conflicts(first).size(),
                        seen));
    }

    private static Map<String, List<ConflictingVersion>> conflicts(FinalSiteState.Member member) {
        return byKey(member.rivals());
    }

    private static Map<String, List<ConflictingVersion>> byKey(List<ConflictingVersion> rivals) {
        return rivals.stream().collect(Collectors.groupingBy(ConflictingVersion::key));
    }

    private static <T> void compare(
            Map<String, T> first, Map<String, T> other, int node, ViolationCollector violations) {
        Set<String> keys = new TreeSet<>(first.keySet());
        keys.addAll(other.keySet());
        for (String key : keys) {
            if (!Objects.equals(first.get(key), other.get(key))) {
                violations.violation(
                        "for %s, n1 has %s, but n%d has %s",
                        key,
                        Objects.toString(first.get(key), "nothing"),
                        node,
                        Objects.toString(other.get(key), "nothing"));
            }
        }
    }

    /** Checks S10: without clients, neither revisions nor rows nor Raft logs change. */
    private static CheckResult rest(FinalSiteState finalState) {
        ViolationCollector violations = new ViolationCollector();
        if (!finalState.before().equals(finalState.after())) {
            violations.violation(
                    "the sites keep changing without clients: %s, and then %s",
                    finalState.before(), finalState.after());
        }
        boolean forgot = finalState.after().stream().allMatch(FinalSiteState.Counters::hasForgotten);
        if (!forgot && !finalState.clocksMoved()) {
            violations.inconclusive("a site has never garbage collected a tombstone");
        }
        return violations.result(
                "rest",
                "revisions "
                        + finalState.after().stream()
                                .map(site -> String.valueOf(site.revision()))
                                .collect(Collectors.joining(", "))
                        + (forgot ? "; both sites have garbage collected tombstones" : ""));
    }
}
