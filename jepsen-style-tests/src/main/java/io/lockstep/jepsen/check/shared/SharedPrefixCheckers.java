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

    public static List<CheckResult> of(CheckerInput input, FinalSiteState ending) {
        Collection<KeyHistory> keys = KeyHistory.all(input.history(), ending);
        List<CheckResult> results = new ArrayList<>();
        results.add(sameState(input, ending));
        results.add(new LostWriteChecker(ending, input.originNanos()).check(keys));
        results.addAll(new ResurrectionChecker(input, ending).check(keys));
        results.add(rest(ending));
        return results;
    }

    /** Checks S7: all members of both sites have the same visible keys and the same conflicts. */
    private static CheckResult sameState(CheckerInput input, FinalSiteState ending) {
        ViolationCollector findings = new ViolationCollector();
        FinalSiteState.Member first = ending.members().get(0);
        for (int node = 2; node <= ending.members().size(); node++) {
            FinalSiteState.Member other = ending.members().get(node - 1);
            compare(first.keys(), other.keys(), node, findings);
            compare(conflicts(first), conflicts(other), node, findings);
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
            findings.inconclusive("no conflict was ever listed");
        }
        return findings.result(
                "same state",
                String.format(
                        "%d members with %d keys and %d open conflicts; %d conflicts were seen in all",
                        ending.members().size(),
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

    private static <T> void compare(Map<String, T> first, Map<String, T> other, int node, ViolationCollector findings) {
        Set<String> keys = new TreeSet<>(first.keySet());
        keys.addAll(other.keySet());
        for (String key : keys) {
            if (!Objects.equals(first.get(key), other.get(key))) {
                findings.violation(
                        "for %s, n1 has %s, but n%d has %s",
                        key,
                        Objects.toString(first.get(key), "nothing"),
                        node,
                        Objects.toString(other.get(key), "nothing"));
            }
        }
    }

    /** Checks S10: without clients, neither revisions nor rows nor Raft logs change. */
    private static CheckResult rest(FinalSiteState ending) {
        ViolationCollector findings = new ViolationCollector();
        if (!ending.before().equals(ending.after())) {
            findings.violation(
                    "the sites keep changing without clients: %s, and then %s", ending.before(), ending.after());
        }
        boolean forgot = ending.after().stream().allMatch(FinalSiteState.Counters::hasForgotten);
        if (!forgot && !ending.clocksMoved()) {
            findings.inconclusive("a site has never garbage collected a tombstone");
        }
        return findings.result(
                "rest",
                "revisions "
                        + ending.after().stream()
                                .map(site -> String.valueOf(site.revision()))
                                .collect(Collectors.joining(", "))
                        + (forgot ? "; both sites have garbage collected tombstones" : ""));
    }
}
