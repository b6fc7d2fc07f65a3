package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that the holders of a lock, semaphore or latch never exceed its capacity. It checks this in two ways. By
 * revision, a hold lasts at least until its last fenced write in the log, whether or not the holder saw that write
 * succeed. By time, a hold lasts for as long as its holder considers it valid by its own clock.
 */
public final class MutualExclusionChecker {
    private static final String NAME = "holds";

    private final ViolationCollector violations = new ViolationCollector();
    private final EventLog log;
    private final long driftNanos;
    private int refused;

    private MutualExclusionChecker(EventLog log, long driftNanos) {
        this.log = log;
        this.driftNanos = driftNanos;
    }

    /** @param driftNanos how much earlier than its holder expects a lease may end, because of clock drift */
    public static CheckResult check(List<LockOrPermitHold> holds, EventLog log, long driftNanos) {
        MutualExclusionChecker checker = new MutualExclusionChecker(log, driftNanos);
        Map<String, List<LockOrPermitHold>> byPrefix = new TreeMap<>();
        holds.forEach(hold -> byPrefix.computeIfAbsent(hold.prefix(), prefix -> new ArrayList<>())
                .add(hold));
        List<String> summaries = new ArrayList<>();
        byPrefix.forEach((prefix, same) -> {
            int most = checker.checkOne(prefix, same);
            summaries.add(String.format(
                    "%s: %d holds, at most %d of %d",
                    prefix, same.size(), most, same.get(0).capacity()));
        });
        if (holds.isEmpty()) {
            checker.violations.inconclusive("nobody ever held anything");
        }
        summaries.add(checker.refused + " writes refused after a loss");
        return checker.violations.result(NAME, String.join("; ", summaries));
    }

    private int checkOne(String prefix, List<LockOrPermitHold> holds) {
        Map<String, Long> written = written(LockOrPermitHold.fencedKeyOf(prefix));
        List<HeldInterval<LockOrPermitHold>> byRevision = new ArrayList<>();
        List<HeldInterval<LockOrPermitHold>> byTime = new ArrayList<>();
        for (LockOrPermitHold hold : holds) {
            long first = hold.revision() == LockOrPermitHold.UNKNOWN_REVISION ? Long.MAX_VALUE : hold.revision();
            long last = hold.revision();
            for (LockOrPermitHold.FencedWrite mark : hold.marks()) {
                checkFencedWrite(hold, mark, written.containsKey(mark.value()));
                if (hold.revision() == LockOrPermitHold.UNKNOWN_REVISION) {
                    first = Math.min(first, written.getOrDefault(mark.value(), first));
                }
                last = Math.max(last, written.getOrDefault(mark.value(), 0L));
            }
            byRevision.add(new HeldInterval<>(hold, hold.share(), first, last));
            byTime.add(new HeldInterval<>(hold, hold.share(), hold.acquiredNanos(), hold.heldNanos() - driftNanos));
        }
        int capacity = holds.get(0).capacity();
        HeldInterval.check(byRevision, capacity, all -> tooMany("by revision", all));
        return HeldInterval.check(byTime, capacity, all -> tooMany("by time", all));
    }

    /** Returns the revision at which each value was written to this key. */
    private Map<String, Long> written(String key) {
        Map<String, Long> revisions = new HashMap<>();
        for (EventLog.Change change : log.changes()) {
            if (change.key().equals(key) && change.after() != null) {
                revisions.put(change.after().value(), change.revision());
            }
        }
        return revisions;
    }

    private void checkFencedWrite(LockOrPermitHold hold, LockOrPermitHold.FencedWrite mark, boolean isInLog) {
        boolean isRefused = mark.outcome() == FencedWriteOutcome.REFUSED;
        if (isInLog ? isRefused : mark.outcome() == FencedWriteOutcome.DONE) {
            violations.violation("%s, but the log says otherwise: %s", mark, hold);
        }
        if (isRefused && mark.answeredNanos() < hold.heldNanos() - driftNanos) {
            violations.violation(List.of(hold.picture()), "%s, but it was held even later: %s", mark, hold);
        }
        refused += isRefused ? 1 : 0;
    }

    private void tooMany(String scale, List<LockOrPermitHold> all) {
        violations.violation(
                all.stream().map(LockOrPermitHold::picture).toList(),
                "too many at once %s: %s",
                scale,
                all.stream().map(LockOrPermitHold::toString).collect(Collectors.joining("; ")));
    }
}
