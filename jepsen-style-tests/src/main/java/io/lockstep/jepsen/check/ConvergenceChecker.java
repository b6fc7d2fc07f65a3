package io.lockstep.jepsen.check;

import java.util.Map;
import java.util.TreeMap;

/** Checks that all members end with the same revision, log of changes and hash, once the faults are undone. */
public final class ConvergenceChecker {
    private static final String NAME = "convergence";

    private ConvergenceChecker() {}

    /**
     * The final state of one member.
     *
     * @param hash the hash of its keys and values at the log's last revision
     */
    public record MemberState(EventLog log, long hash) {}

    public static CheckResult check(Map<Integer, MemberState> members) {
        ViolationCollector violations = new ViolationCollector();
        TreeMap<Integer, MemberState> sorted = new TreeMap<>(members);
        if (sorted.isEmpty()) {
            violations.inconclusive("no member could be asked");
            return violations.result(NAME, "no members");
        }
        int first = sorted.firstKey();
        MemberState expected = sorted.firstEntry().getValue();
        sorted.tailMap(first, false).forEach((node, state) -> {
            EventLog.difference(expected.log(), state.log())
                    .ifPresent(text -> violations.violation("the logs of n%d and n%d differ: %s", first, node, text));
            if (expected.hash() != state.hash()) {
                violations.violation(
                        "the hashes of n%d and n%d differ at revision %d: %d and %d",
                        first, node, expected.log().lastRevision(), expected.hash(), state.hash());
            }
        });
        return violations.result(
                NAME, members.size() + " members at revision " + expected.log().lastRevision());
    }
}
