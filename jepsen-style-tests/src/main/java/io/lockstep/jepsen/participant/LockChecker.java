package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.check.ChartInterval;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks locks. A lock depends on a lease, so a holder that sleeps too long loses it without knowing, and two clients
 * may believe at once that they hold it. That is counted, but is no violation. No client may get the lock before the
 * previous holder has released it or may have lost it, and the protected key must be written in the order of the
 * holders.
 */
final class LockChecker {
    private static final String NAME = "lock";
    /** The tolerance for the granularity of clocks. */
    private static final long GRAIN_NANOS = 10_000_000;

    private final EventLog log;
    private final CheckerTolerances tolerances;
    private final ViolationCollector violations = new ViolationCollector();
    private int refused;
    private int overlaps;

    private LockChecker(EventLog log, CheckerTolerances tolerances) {
        this.log = log;
        this.tolerances = tolerances;
    }

    static CheckResult check(List<LockHold> holds, EventLog log, CheckerTolerances tolerances) {
        LockChecker checker = new LockChecker(log, tolerances);
        Map<String, List<LockHold>> byLock = new TreeMap<>();
        for (LockHold hold : holds) {
            byLock.computeIfAbsent(hold.lock(), lock -> new ArrayList<>()).add(hold);
        }
        byLock.forEach((lock, ofLock) -> {
            ofLock.sort(Comparator.comparingLong(LockHold::token));
            checker.checkExclusion(ofLock);
            checker.checkWrites(ofLock);
            checker.checkFence(lock);
        });
        if (holds.isEmpty()) {
            checker.violations.inconclusive("nobody ever got a lock");
        }
        return checker.violations.result(
                NAME,
                String.format(
                        "%d holds, %d overlaps of two holders, %d writes refused after a loss",
                        holds.size(), checker.overlaps, checker.refused));
    }

    private void checkExclusion(List<LockHold> byToken) {
        for (int i = 0; i < byToken.size(); i++) {
            LockHold first = byToken.get(i);
            for (LockHold next : byToken.subList(i + 1, byToken.size())) {
                if (next.token() == first.token()) {
                    violations.violation(picture(first, next), "two holders with one token: %s and %s", first, next);
                }
                if (next.acquiredNanos() < first.exclusiveUntilNanos(tolerances) - GRAIN_NANOS) {
                    violations.violation(
                            picture(first, next),
                            "acquired %.3f s before the previous holder could have lost it: %s after %s",
                            (first.exclusiveUntilNanos(tolerances) - next.acquiredNanos()) / 1e9,
                            next,
                            first);
                }
                overlaps += next.acquiredNanos() < first.releaseSentNanos() ? 1 : 0;
            }
        }
    }

    private List<ChartInterval> picture(LockHold first, LockHold next) {
        return Stream.of(first, next)
                .flatMap(hold -> hold.picture(tolerances).stream())
                .toList();
    }

    /**
     * Checks that the log has each acknowledged write and no refused one. A write may only be refused if its holder may
     * have lost the lock.
     */
    private void checkWrites(List<LockHold> holds) {
        Map<String, Set<String>> written = new HashMap<>();
        for (EventLog.Change change : log.changes()) {
            if (change.after() != null) {
                written.computeIfAbsent(change.key(), key -> new HashSet<>())
                        .add(change.after().value());
            }
        }
        for (LockHold hold : holds) {
            Set<String> values = written.getOrDefault(LockParticipant.protectedBy(hold.lock()), Set.of());
            for (LockHold.Write write : hold.writes()) {
                boolean there = values.contains(write.value());
                boolean isRefused = write.outcome() == LockHold.Outcome.REFUSED;
                if (there ? isRefused : write.outcome() == LockHold.Outcome.DONE) {
                    violations.violation(hold.picture(tolerances), "%s, but the log says otherwise: %s", write, hold);
                }
                if (isRefused && hold.releaseSentNanos() < hold.leaseEndNanos(tolerances) - GRAIN_NANOS) {
                    violations.violation(
                            hold.picture(tolerances),
                            "lost %.3f s early: %s was refused to %s",
                            (hold.leaseEndNanos(tolerances) - hold.releaseSentNanos()) / 1e9,
                            write,
                            hold);
                }
                refused += isRefused ? 1 : 0;
            }
        }
    }

    private void checkFence(String lock) {
        long highest = 0;
        for (EventLog.Change change : log.changes()) {
            KeyVersion after = change.after();
            if (after == null || !change.key().equals(LockParticipant.protectedBy(lock))) {
                continue;
            }
            long token = Long.parseLong(after.value().substring(0, after.value().indexOf('.')));
            if (token < highest) {
                violations.violation("holder %d wrote after holder %d had: %s", token, highest, change);
            }
            highest = Math.max(highest, token);
        }
    }
}
