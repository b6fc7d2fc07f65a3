package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Checks which old revisions can be read. A read must succeed unless a compaction of its revision was requested, and
 * must fail once that compaction is acknowledged. {@link RevisionOrderChecker} checks the values that were read.
 */
public final class CompactionChecker {
    private static final String NAME = "compaction";
    /** A part of etcd's error text for a compacted revision. */
    private static final String COMPACTED = "compacted";

    private static final String FUTURE = "future revision";

    private CompactionChecker() {}

    public static CheckResult check(List<Operation> history, long originNanos) {
        ViolationCollector violations = new ViolationCollector();
        List<Operation> compactions = new ArrayList<>();
        List<Operation> reads = new ArrayList<>();
        for (Operation operation : history) {
            if (operation.action() instanceof Action.Compact) {
                compactions.add(operation);
            } else if (operation.action() instanceof Action.ReadAt) {
                reads.add(operation);
            }
        }
        int refused = 0;
        for (Operation read : reads) {
            long revision = ((Action.ReadAt) read.action()).atRevision();
            if (read.outcome() == Outcome.OK) {
                compactions.stream()
                        .filter(each -> each.outcome() == Outcome.OK
                                && each.returnedNanos() < read.invokedNanos()
                                && forgets(each, revision))
                        .findFirst()
                        .ifPresent(each -> violations.violation(
                                "read after its compaction: %s after %s",
                                read.describe(originNanos), each.describe(originNanos)));
                continue;
            }
            String error = Objects.requireNonNull(read.error());
            if (error.contains(FUTURE)) {
                violations.violation(
                        "refused as a future revision, although it existed: %s", read.describe(originNanos));
            } else if (error.contains(COMPACTED)) {
                refused++;
                if (compactions.stream()
                        .noneMatch(each -> each.invokedNanos() < read.returnedNanos() && forgets(each, revision))) {
                    violations.violation(
                            "refused as compacted, without such a compaction: %s", read.describe(originNanos));
                }
            }
        }
        if (refused == 0 && !compactions.isEmpty()) {
            violations.inconclusive("no read was refused as compacted");
        }
        return violations.result(
                NAME,
                compactions.size() + " compactions, " + reads.size() + " reads of old revisions, " + refused
                        + " of them refused as compacted");
    }

    /** Returns whether a compaction discards this revision. The compact revision itself is kept. */
    private static boolean forgets(Operation compaction, long revision) {
        return ((Action.Compact) compaction.action()).revision() > revision;
    }
}
