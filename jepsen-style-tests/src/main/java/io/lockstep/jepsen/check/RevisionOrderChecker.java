package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks linearizability without a search, by verifying that the revisions in the responses give a legal order of all
 * operations.
 *
 * <p>Every response has a revision. Let L be the log of all changes by revision. Suppose that L obeys the store's rules,
 * that each write acknowledged at revision r is exactly what L has at r, that each linearizable read at r shows the
 * state of L at r, and that no operation has a lower revision than one that was answered before it began. Then sorting
 * the operations by revision, writes before reads, gives a legal order. No search is needed, so millions of operations
 * can be checked. A write with an unknown outcome happened if its unique value is in L.
 *
 * <p>A stale read must show the state at the revision that it reports. {@link StalenessChecker} checks how old that
 * state is.
 */
public final class RevisionOrderChecker {
    /** The checker's name in saved results and in planted bugs: the revisions are a certificate of linearizability. */
    private static final String NAME = "certificate";

    private final List<Operation> history;
    private final EventLog log;
    private final long originNanos;
    private final Predicate<String> byOthers;
    private final ViolationCollector violations = new ViolationCollector();
    /** The operation that caused each revision. */
    private final Map<Long, Operation> causes = new HashMap<>();
    /** By operation index: the highest revision that was answered before the operation began. */
    private final Map<Integer, Long> floors = new HashMap<>();

    private RevisionOrderChecker(List<Operation> history, EventLog log, long originNanos, Predicate<String> byOthers) {
        this.history = history;
        this.log = log;
        this.originNanos = originNanos;
        this.byOthers = byOthers;
    }

    public static CheckResult check(List<Operation> history, EventLog log, long originNanos) {
        return check(history, log, originNanos, key -> false);
    }

    /** @param byOthers the keys that participants change; their changes need no matching operation in the history */
    public static CheckResult check(
            List<Operation> history, EventLog log, long originNanos, Predicate<String> byOthers) {
        return new RevisionOrderChecker(history, log, originNanos, byOthers).run();
    }

    private CheckResult run() {
        log.checkRules(violations);
        checkUniqueValues();
        computeFloors();
        history.forEach(this::checkAcknowledged);
        resolveUnknownWrites();
        explainTheRest();
        return violations.result(
                NAME,
                "linearizability in the order of revisions: " + history.size() + " operations against "
                        + (log.lastRevision() - 1) + " revisions");
    }

    private void checkUniqueValues() {
        Set<String> written = new HashSet<>();
        for (Operation operation : history) {
            operation.action().puts().forEach((key, value) -> {
                if (!written.add(key + '\0' + value)) {
                    violations.inconclusive("value %s was written twice: writes cannot be told apart", value);
                }
            });
        }
    }

    /** Finds for each operation the highest revision that was answered before it began, in one sweep over time. */
    private void computeFloors() {
        List<Operation> byInvocation = new ArrayList<>(history);
        byInvocation.sort(Comparator.comparingLong(Operation::invokedNanos));
        List<Operation> byReturn = new ArrayList<>();
        for (Operation operation : history) {
            if (operation.outcome() == Outcome.OK) {
                byReturn.add(operation);
            }
        }
        byReturn.sort(Comparator.comparingLong(Operation::returnedNanos));
        int returned = 0;
        long floor = 0;
        for (Operation operation : byInvocation) {
            while (returned < byReturn.size() && byReturn.get(returned).returnedNanos() < operation.invokedNanos()) {
                floor = Math.max(floor, byReturn.get(returned).known().revision());
                returned++;
            }
            floors.put(operation.index(), floor);
        }
    }

    private long floorOf(Operation operation) {
        return Objects.requireNonNull(floors.get(operation.index()));
    }

    private void checkAcknowledged(Operation operation) {
        if (operation.outcome() != Outcome.OK || operation.effectIsOpen()) {
            return;
        }
        long revision = operation.known().revision();
        if (revision < 1 || revision > log.lastRevision()) {
            violations.violation("revision %d never existed: %s", revision, text(operation));
            return;
        }
        if (operation.action() instanceof Action.Compact) {
            return; // a compaction returns no state to check
        }
        if (operation.changedStore()) {
            checkWrite(operation, revision);
        } else {
            checkRead(operation, revision);
        }
    }

    private void checkWrite(Operation operation, long revision) {
        Operation other = causes.putIfAbsent(revision, operation);
        if (other != null) {
            violations.violation("revision %d was given twice: %s and %s", revision, text(other), text(operation));
            return;
        }
        if (revision <= floorOf(operation)) {
            violations.violation(
                    "a write at revision %d, but %d was answered before it began: %s",
                    revision, floorOf(operation), text(operation));
        }
        checkEffect(operation, revision);
    }

    /** Checks that the log has exactly this write at this revision, and that the write's conditions held. */
    private void checkEffect(Operation operation, long revision) {
        Action action = operation.action();
        List<EventLog.Change> changes = log.at(revision);
        Map<String, String> puts = action.puts();
        boolean same = puts.isEmpty()
                ? changes.size() == 1
                        && changes.get(0).after() == null
                        && changes.get(0).key().equals(action.key())
                : changes.size() == puts.size()
                        && changes.stream()
                                .allMatch(change -> change.after() != null
                                        && change.after().value().equals(puts.get(change.key())));
        if (!same) {
            violations.violation("the log has %s for %s", changes, text(operation));
        }
        action.conditions().forEach((key, value) -> {
            Optional<String> before = log.stateAt(key, revision - 1).map(KeyVersion::value);
            if (!before.equals(value)) {
                violations.violation(
                        "a transaction took effect, but %s held %s: %s",
                        key, before.orElse("nothing"), text(operation));
            }
        });
    }

    private void checkRead(Operation operation, long revision) {
        boolean stale = isStale(operation.action());
        if (!stale && revision < floorOf(operation)) {
            violations.violation(
                    "stale: revision %d was answered before it began: %s", floorOf(operation), text(operation));
        }
        checkState(operation, operation.action() instanceof Action.ReadAt readAt ? readAt.atRevision() : revision);
        Map<String, Optional<String>> expected = operation.action().conditions();
        if (!expected.isEmpty()
                && expected.entrySet().stream()
                        .allMatch(entry -> log.stateAt(entry.getKey(), revision)
                                .map(KeyVersion::value)
                                .equals(entry.getValue()))) {
            violations.violation("a transaction failed although its conditions held: %s", text(operation));
        }
    }

    private static boolean isStale(Action action) {
        return action.consistency() != Consistency.LINEARIZABLE;
    }

    /** Checks that a response shows the state at this revision. A delete that found no key must return no keys. */
    private void checkState(Operation operation, long revision) {
        Response response = operation.known();
        List<KeyVersion> expected = expectedResponse(operation.action(), revision);
        if (!expected.equals(response.versions())) {
            violations.violation(
                    "at revision %d the response differs, expected %s, got %s: %s",
                    revision, brief(expected), brief(response.versions()), text(operation));
        }
    }

    private List<KeyVersion> expectedResponse(Action action, long revision) {
        if (action instanceof Action.Scan scan) {
            return log.scanAt(scan.key(), revision);
        }
        Collection<String> keys = action instanceof Action.Transact transact ? transact.keys() : List.of(action.key());
        return keys.stream().flatMap(key -> log.stateAt(key, revision).stream()).toList();
    }

    private void resolveUnknownWrites() {
        Map<String, List<EventLog.Change>> puts = new HashMap<>();
        for (EventLog.Change change : log.changes()) {
            if (change.after() != null && !byOthers.test(change.key())) {
                puts.computeIfAbsent(change.key() + '\0' + change.after().value(), key -> new ArrayList<>())
                        .add(change);
            }
        }
        puts.values().stream()
                .filter(same -> same.size() > 1)
                .forEach(same -> violations.violation("one write took effect %d times: %s", same.size(), same));
        for (Operation operation : history) {
            boolean told = operation.outcome() == Outcome.OK && !operation.effectIsOpen();
            if (!told) {
                // Look up one of the action's puts in the log to find its revision. The check of that revision covers
                // the other puts.
                operation.action().puts().entrySet().stream()
                        .flatMap(put -> puts.getOrDefault(put.getKey() + '\0' + put.getValue(), List.of()).stream())
                        .findFirst()
                        .ifPresent(change -> resolve(operation, change.revision()));
            }
        }
    }

    private void resolve(Operation operation, long revision) {
        if (operation.outcome() == Outcome.FAIL) {
            causes.putIfAbsent(revision, operation);
            violations.violation(
                    "reported as failed, but the log has it at revision %d: %s", revision, text(operation));
        } else {
            checkWrite(operation, revision);
        }
    }

    /**
     * Checks the changes in the log that no operation has been matched with yet. Each must come from a delete with an
     * unknown outcome. Deletes have no unique value, so they are matched by count.
     */
    private void explainTheRest() {
        Map<String, List<Operation>> openDeletes = new HashMap<>();
        for (Operation operation : history) {
            if (operation.action() instanceof Action.Delete && operation.effectIsOpen()) {
                openDeletes
                        .computeIfAbsent(operation.action().key(), key -> new ArrayList<>())
                        .add(operation);
            }
        }
        openDeletes.values().forEach(deletes -> deletes.sort(Comparator.comparingLong(this::floorOf)));
        for (EventLog.Change change : log.changes()) {
            if (causes.containsKey(change.revision()) || byOthers.test(change.key())) {
                continue;
            }
            // Match the revisions in ascending order with the deletes, sorted by the lowest revision that each can
            // have. This greedy matching finds an assignment if any exists.
            List<Operation> candidates = openDeletes.getOrDefault(change.key(), List.of());
            if (change.after() == null && !candidates.isEmpty() && floorOf(candidates.get(0)) < change.revision()) {
                causes.put(change.revision(), candidates.remove(0));
            } else {
                violations.violation("no operation explains this change: %s", change);
            }
        }
    }

    private String text(Operation operation) {
        return operation.describe(originNanos);
    }

    private static String brief(List<KeyVersion> versions) {
        return versions.size() <= 2 ? versions.toString() : versions.size() + " keys";
    }
}
