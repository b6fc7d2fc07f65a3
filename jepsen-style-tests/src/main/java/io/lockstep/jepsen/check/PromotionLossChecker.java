package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.history.Promotion.Lost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the writes that promotions lose. The acknowledged writes that the new primary lacks must be exactly those that
 * the old primary lists afterwards, with the right previous values. The old primary must accept no writes once it has
 * noticed the promotion.
 */
public final class PromotionLossChecker {
    private static final String NAME = "lost";

    private final List<Operation> history;
    private final PromotionHistoryRewriter promotions;
    private final EventLog log;
    private final long originNanos;
    private final ViolationCollector violations = new ViolationCollector();
    private int listed;
    private int acknowledged;

    private PromotionLossChecker(
            List<Operation> history, PromotionHistoryRewriter promotions, EventLog log, long originNanos) {
        this.history = history;
        this.promotions = promotions;
        this.log = log;
        this.originNanos = originNanos;
    }

    /**
     * @param history the operations on both sites, with the revisions that the clients saw
     * @param log the changes that survived
     */
    public static CheckResult check(
            List<Operation> history, PromotionHistoryRewriter promotions, EventLog log, long originNanos) {
        PromotionLossChecker checker = new PromotionLossChecker(history, promotions, log, originNanos);
        promotions.all().forEach(checker::judge);
        return checker.violations.result(
                NAME,
                String.format(
                        "%d promotions; %d changes listed as lost, %d of them acknowledged",
                        promotions.all().size(), checker.listed, checker.acknowledged));
    }

    private void judge(Promotion promotion) {
        Map<Long, List<Lost>> byRevision = promotion.lost().stream()
                .collect(Collectors.groupingBy(Lost::revision, TreeMap::new, Collectors.toList()));
        listed += byRevision.size();
        Map<Long, Operation> writes = new HashMap<>();
        for (Operation operation : history) {
            if (operation.outcome() == Outcome.OK
                    && promotion.leftOut(operation.known().revision())) {
                judge(operation, promotion, byRevision);
                if (operation.changedStore()) {
                    writes.put(operation.known().revision(), operation);
                }
            }
        }
        acknowledged += writes.size();
        byRevision.forEach((revision, changes) -> {
            if (!writes.containsKey(revision)) {
                explain(changes);
            }
            changes.forEach(this::checkIsLost);
        });
        checkBefore(promotion);
    }

    /**
     * Checks a response whose revision lies in the range that a promotion skipped. Only the old primary may have given
     * such a response.
     */
    private void judge(Operation operation, Promotion promotion, Map<Long, List<Lost>> byRevision) {
        if (!promotion.isOfOldPrimary(operation)) {
            violations.violation(
                    "the new primary used a revision that the old one may have used for something else: %s",
                    text(operation));
        } else if (operation.changedStore()) {
            if (operation.invokedNanos() > promotion.endedNanos()) {
                violations.violation(
                        "the old primary accepted a write although it knew that another site had taken over: %s",
                        text(operation));
            }
            List<Lost> changes = byRevision.getOrDefault(operation.known().revision(), List.of());
            if (!isEffectOf(operation.action(), changes)) {
                violations.violation("lost, and listed as %s: %s", changes, text(operation));
            }
        }
    }

    private static boolean isEffectOf(Action action, List<Lost> changes) {
        if (action.puts().isEmpty()) {
            return changes.size() == 1
                    && changes.get(0).after() == null
                    && changes.get(0).key().equals(action.key());
        }
        Map<String, String> puts = new HashMap<>();
        changes.stream()
                .filter(change -> change.after() != null)
                .forEach(change -> puts.put(
                        change.key(), Objects.requireNonNull(change.after()).value()));
        return changes.size() == puts.size() && puts.equals(action.puts());
    }

    /** Checks that each lost change that was never acknowledged comes from a write with an unknown outcome. */
    private void explain(List<Lost> changes) {
        boolean known = history.stream()
                .filter(Operation::effectIsOpen)
                .anyMatch(operation -> isEffectOf(operation.action(), changes));
        if (!known) {
            violations.violation("listed as lost, but no client wrote it: %s", changes);
        }
    }

    /** Checks that the new primary lacks a change that is listed as lost. Its unique value identifies the change. */
    private void checkIsLost(Lost change) {
        KeyVersion after = change.after();
        if (after != null
                && log.changes().stream()
                        .map(EventLog.Change::after)
                        .filter(Objects::nonNull)
                        .anyMatch(there -> there.key().equals(change.key())
                                && there.value().equals(after.value()))) {
            violations.violation("listed as lost, and the new primary has it: %s", change);
        }
    }

    private void checkBefore(Promotion promotion) {
        long shared = promotions.renumbered(promotion.sharedRevision());
        Map<String, Optional<KeyVersion>> since = new HashMap<>();
        for (Lost change : promotion.lost()) {
            Optional<KeyVersion> expected = since.getOrDefault(change.key(), log.stateAt(change.key(), shared));
            Optional<KeyVersion> before = Optional.ofNullable(change.before()).map(promotions::renumbered);
            if (!before.equals(expected)) {
                violations.violation("wrong previous value in %s, expected %s", change, expected);
            }
            since.put(change.key(), Optional.ofNullable(change.after()).map(promotions::renumbered));
        }
    }

    private String text(Operation operation) {
        return operation.describe(originNanos);
    }
}
