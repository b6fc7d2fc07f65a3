package io.lockstep.jepsen.recipe.numbered;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongBinaryOperator;

/**
 * What the users of numbered writes did, and the check of that history.
 *
 * @param newTimelines whether the retry of a write may have reached another site or a restored cluster
 * @param breaks how often a connection broke just before a response
 */
public record NumberedWriteHistory(
        List<NumberedWriteRecord> sent, boolean newTimelines, int breaks, List<String> surprises) {
    /** A write whose timeout includes this much time without faults must have a known outcome. */
    private static final long CALM_NANOS = NumberedWriteRunner.TIMEOUT.toNanos() / 2;

    private record Call(String user, long number) {}

    /** @param calmNanos returns how much of an interval was free of faults */
    public CheckResult check(EventLog log, LongBinaryOperator calmNanos) {
        ViolationCollector violations = new ViolationCollector();
        surprises.forEach(surprise -> violations.violation("%s", surprise));
        Map<Call, String> replaced = executions(log, violations);
        for (NumberedWriteRecord write : sent) {
            String before = replaced.get(new Call(write.user(), write.number()));
            if (write.outcome() == Outcome.OK
                    ? !write.response().equals(before)
                    : write.outcome() == Outcome.FAIL && before != null) {
                violations.violation(
                        "W2: %s, but the log says: %s", write, before == null ? "not executed" : "replaced " + before);
            }
            long endNanos = write.startNanos() + NumberedWriteRunner.TIMEOUT.toNanos();
            if (write.outcome() == Outcome.UNKNOWN
                    && !isExplained(write)
                    && calmNanos.applyAsLong(write.startNanos(), endNanos) >= CALM_NANOS) {
                violations.violation("W3: %s, although half of its timeout passed without a fault", write);
            }
        }
        if (count(Outcome.OK) == 0) {
            violations.inconclusive("no numbered write was acknowledged");
        }
        return violations.result(
                "exactly once",
                String.format(
                        "%d acknowledged, %d failed, %d unknown; %d responses were cut off",
                        count(Outcome.OK), count(Outcome.FAIL), count(Outcome.UNKNOWN), breaks));
    }

    /**
     * Returns whether the error justifies an unknown outcome. A cluster on another timeline can't know the outcome.
     * After a compaction, the cluster knows that the write was executed, but not what it read.
     */
    private boolean isExplained(NumberedWriteRecord write) {
        return write.response().startsWith(newTimelines ? "lockstep: " : "lockstep: the write was carried out");
    }

    /** Returns the value that each executed write has replaced. */
    private Map<Call, String> executions(EventLog log, ViolationCollector violations) {
        Map<Call, String> replaced = new HashMap<>();
        Map<String, Long> newest = new HashMap<>();
        sent.forEach(write -> newest.put(write.user(), 0L));
        for (EventLog.Change change : log.changes()) {
            String user = change.key().substring(0, Math.max(0, change.key().lastIndexOf('/')));
            Long last = newest.get(user);
            KeyVersion after = change.after();
            if (last != null && after != null) {
                String before = log.stateAt(change.key(), change.revision() - 1)
                        .map(KeyVersion::value)
                        .orElse("0");
                long number = Long.parseLong(after.value())
                        - (change.key().endsWith(NumberedWriteRecord.SUM) ? Long.parseLong(before) : 0);
                if (replaced.put(new Call(user, number), before) != null) {
                    violations.violation(
                            "W1: write %d of %s was executed again at revision %d", number, user, change.revision());
                } else if (number < last) {
                    violations.violation("W4: write %d of %s took effect after its write %d", number, user, last);
                }
                newest.put(user, number);
            }
        }
        return replaced;
    }

    private long count(Outcome outcome) {
        return sent.stream().filter(write -> write.outcome() == outcome).count();
    }
}
