package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the guarantees of the three kinds of acknowledgement. Each write has its own key, and all keys are read at the
 * end of the run.
 *
 * <p>A write that all members acknowledged must be in every later stale read on any member, until that member is
 * restarted or removed. A write that a quorum acknowledged must never be lost. A write that was only accepted may be
 * lost, and such losses are counted.
 */
public final class AckChecker {
    private static final String NAME = "acks";

    private final CheckerInput input;
    private final ViolationCollector violations = new ViolationCollector();
    private int judgedReads;

    /** The outcomes of the {@code accepted} and {@code all} writes, and the members that were reported as missing. */
    public record Counts(int accepted, int lost, int open, int everywhere, int withMissing, Set<Long> named) {
        /** Returns the percentage of accepted writes that the final reads did not find. */
        public double lostPercent() {
            return accepted == 0 ? 0 : 100.0 * lost / accepted;
        }
    }

    private AckChecker(CheckerInput input) {
        this.input = input;
    }

    public static CheckResult check(CheckerInput input) {
        AckChecker checker = new AckChecker(input);
        checker.checkAll();
        checker.checkQuorum();
        Counts counts = count(input.history());
        return checker.violations.result(
                NAME,
                String.format(
                        "all: %d writes everywhere, %d with members missing, %d stale reads judged;"
                                + " accepted: %d, lost %d (%.1f %%), not answered %d",
                        counts.everywhere(),
                        counts.withMissing(),
                        checker.judgedReads,
                        counts.accepted(),
                        counts.lost(),
                        counts.lostPercent(),
                        counts.open()));
    }

    public static Counts count(List<Operation> history) {
        Ending ending = Ending.of(history);
        int accepted = 0;
        int lost = 0;
        int open = 0;
        int everywhere = 0;
        int withMissing = 0;
        Set<Long> named = new HashSet<>();
        for (Operation operation : history) {
            if (!(operation.action() instanceof Action.Write write)) {
                continue;
            }
            boolean ok = operation.outcome() == Outcome.OK;
            if (write.ack() == Ack.ACCEPTED) {
                accepted += ok ? 1 : 0;
                lost += ok && ending.lacks(operation) ? 1 : 0;
                open += operation.outcome() == Outcome.UNKNOWN ? 1 : 0;
            } else if (write.ack() == Ack.ALL && ok) {
                List<Long> missing = operation.known().acknowledged().missing();
                everywhere += missing.isEmpty() ? 1 : 0;
                withMissing += missing.isEmpty() ? 0 : 1;
                named.addAll(missing);
            }
        }
        return new Counts(accepted, lost, open, everywhere, withMissing, named);
    }

    /** The last linearizable scan of each prefix, and the keys that they show. */
    private record Ending(List<Operation> scans, Set<String> keys) {
        static Ending of(List<Operation> history) {
            Map<String, Operation> last = new HashMap<>();
            for (Operation operation : history) {
                if (operation.outcome() == Outcome.OK
                        && operation.action() instanceof Action.Scan scan
                        && scan.consistency() == Consistency.LINEARIZABLE) {
                    last.merge(
                            scan.key(),
                            operation,
                            (one, other) -> one.invokedNanos() >= other.invokedNanos() ? one : other);
                }
            }
            Set<String> keys = new HashSet<>();
            last.values().forEach(scan -> scan.known().versions().forEach(version -> keys.add(version.key())));
            return new Ending(List.copyOf(last.values()), keys);
        }

        /** Returns whether a scan covered a write's key after the write was answered. */
        boolean tellsOf(Operation write) {
            return scans.stream()
                    .anyMatch(scan ->
                            write.action().key().startsWith(scan.action().key())
                                    && scan.invokedNanos() > write.returnedNanos());
        }

        boolean lacks(Operation write) {
            return tellsOf(write) && !keys.contains(write.action().key());
        }
    }

    private void checkAll() {
        List<Operation> writes = new ArrayList<>();
        List<Operation> reads = new ArrayList<>();
        for (Operation operation : input.history()) {
            if (operation.outcome() != Outcome.OK) {
                continue;
            }
            if (operation.action() instanceof Action.Write write
                    && write.ack() == Ack.ALL
                    && operation.known().acknowledged().missing().isEmpty()) {
                writes.add(operation);
            } else if (operation.action().consistency() == Consistency.STALE) {
                reads.add(operation);
            }
        }
        writes.sort(Comparator.comparingLong(Operation::returnedNanos));
        reads.forEach(read -> checkRead(read, writes));
    }

    /**
     * Checks that a stale read includes the newest write that the member had acknowledged before the read. Only writes
     * since the member's last start count.
     */
    private void checkRead(Operation read, List<Operation> writesByReturn) {
        long started = input.memberSince(read.node(), read.returnedNanos());
        Operation newest = null;
        for (Operation write : writesByReturn) {
            if (write.returnedNanos() >= read.invokedNanos()) {
                break;
            }
            boolean higher =
                    newest == null || write.known().revision() > newest.known().revision();
            if (write.invokedNanos() > started && higher) {
                newest = write;
            }
            checkValue(read, write, started);
        }
        if (newest == null) {
            return;
        }
        judgedReads++;
        if (read.known().revision() < newest.known().revision()) {
            violations.violation(
                    "not everywhere: %s lacks %s",
                    read.describe(input.originNanos()), newest.describe(input.originNanos()));
        }
    }

    /** Checks that a stale read finds the key of an earlier write, without trusting revisions. */
    private void checkValue(Operation read, Operation write, long started) {
        if (write.invokedNanos() > started
                && read.action() instanceof Action.Read
                && read.action().key().equals(write.action().key())
                && read.known().versions().isEmpty()) {
            violations.violation(
                    "not everywhere: %s does not find %s",
                    read.describe(input.originNanos()), write.describe(input.originNanos()));
        }
    }

    private void checkQuorum() {
        Ending ending = Ending.of(input.history());
        for (Operation operation : input.history()) {
            if (!(operation.action() instanceof Action.Write) || !operation.changedStore()) {
                continue;
            }
            if (ending.lacks(operation)) {
                violations.violation("lost: %s", operation.describe(input.originNanos()));
            } else if (!ending.tellsOf(operation)) {
                violations.inconclusive("no final read covers %s", operation.describe(input.originNanos()));
            }
        }
    }
}
