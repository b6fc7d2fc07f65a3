package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Turns the history of two sites into that of a single store, for checkers that know nothing of sites. It drops what
 * only an old primary had, and closes the gap in revisions that each promotion leaves.
 */
public final class PromotionHistoryRewriter {
    private final List<Promotion> all;

    public PromotionHistoryRewriter(List<Promotion> promotions) {
        this.all = promotions.stream()
                .sorted(Comparator.comparingLong(Promotion::sharedRevision))
                .toList();
    }

    public List<Promotion> all() {
        return all;
    }

    /** Returns the number that a revision would have if no promotion had skipped any. */
    long renumbered(long revision) {
        long left = revision;
        for (Promotion promotion : all) {
            if (revision >= promotion.sharedRevision() + promotion.skipped()) {
                left -= promotion.skipped();
            }
        }
        return left;
    }

    /** Renumbers a revision that a client asked for. A revision of a lost primary becomes the last shared revision. */
    private long renumberedRequested(long revision) {
        return renumbered(all.stream()
                .filter(promotion -> promotion.leftOut(revision))
                .mapToLong(Promotion::sharedRevision)
                .findFirst()
                .orElse(revision));
    }

    KeyVersion renumbered(KeyVersion version) {
        return new KeyVersion(
                version.key(),
                version.value(),
                renumbered(version.createRevision()),
                renumbered(version.modRevision()),
                version.version());
    }

    /**
     * Returns the renumbered history. It omits the responses that an old primary gave while the other site was already
     * leading, and those with a revision that a promotion skipped.
     */
    public List<Operation> surviving(List<Operation> history) {
        return all.isEmpty()
                ? history
                : history.stream()
                        .filter(operation -> !isOfOldPrimary(operation))
                        .map(this::renumbered)
                        .toList();
    }

    private boolean isOfOldPrimary(Operation operation) {
        return operation.outcome() == Outcome.OK
                && all.stream()
                        .anyMatch(promotion ->
                                promotion.leftOut(operation.known().revision()) || promotion.wasAlone(operation));
    }

    private Operation renumbered(Operation operation) {
        Response response = operation.response();
        Response renumbered = response == null
                ? null
                : new Response(
                        renumbered(response.revision()),
                        response.succeeded(),
                        response.versions().stream().map(this::renumbered).toList(),
                        response.stalenessMillis(),
                        response.acknowledged());
        return new Operation(
                operation.index(),
                operation.process(),
                operation.node(),
                renumbered(operation.action()),
                operation.invokedNanos(),
                operation.returnedNanos(),
                operation.outcome(),
                renumbered,
                operation.error());
    }

    private Action renumbered(Action action) {
        if (action instanceof Action.ReadAt read) {
            return new Action.ReadAt(read.key(), renumberedRequested(read.atRevision()));
        }
        return action instanceof Action.ReadSince read
                ? new Action.ReadSince(read.key(), renumberedRequested(read.minRevision()))
                : action;
    }

    /**
     * Merges the events of several watches into one renumbered log.
     *
     * @param received the events of each watch, which may have gaps; each revision is taken from the first watch that has
     *     it
     */
    public EventLog log(List<List<EventLog.Change>> received, long lastRevision) {
        Map<Long, List<EventLog.Change>> byRevision = new TreeMap<>();
        for (List<EventLog.Change> ofWatch : received) {
            ofWatch.stream()
                    .collect(Collectors.groupingBy(EventLog.Change::revision, LinkedHashMap::new, Collectors.toList()))
                    .forEach(byRevision::putIfAbsent);
        }
        List<EventLog.Change> changes = new ArrayList<>();
        byRevision.forEach((revision, ofRevision) -> {
            if (revision <= lastRevision && all.stream().noneMatch(promotion -> promotion.leftOut(revision))) {
                ofRevision.forEach(change -> changes.add(new EventLog.Change(
                        renumbered(revision),
                        change.key(),
                        change.after() == null ? null : renumbered(change.after()))));
            }
        });
        return new EventLog(changes, renumbered(lastRevision));
    }
}
