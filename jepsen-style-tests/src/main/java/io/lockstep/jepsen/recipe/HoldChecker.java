package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Findings;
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
public final class HoldChecker {
    private static final String NAME = "holds";

    private final Findings findings = new Findings();
    private final EventLog log;
    private final long driftNanos;
    private int refused;

    private HoldChecker(EventLog log, long driftNanos) {
        this.log = log;
        this.driftNanos = driftNanos;
    }

    /** @param driftNanos how much earlier than its holder expects a lease may end, because of clock drift */
    public static CheckResult check(List<Hold> holds, EventLog log, long driftNanos) {
        HoldChecker checker = new HoldChecker(log, driftNanos);
        Map<String, List<Hold>> byName = new TreeMap<>();
        holds.forEach(hold ->
                byName.computeIfAbsent(hold.what(), what -> new ArrayList<>()).add(hold));
        List<String> summaries = new ArrayList<>();
        byName.forEach((what, same) -> {
            int most = checker.checkOne(what, same);
            summaries.add(String.format(
                    "%s: %d holds, at most %d of %d",
                    what, same.size(), most, same.get(0).capacity()));
        });
        if (holds.isEmpty()) {
            checker.findings.doubt("nobody ever held anything");
        }
        summaries.add(checker.refused + " writes refused after a loss");
        return checker.findings.result(NAME, String.join("; ", summaries));
    }

    private int checkOne(String what, List<Hold> holds) {
        Map<String, Long> written = written(Hold.marksOf(what));
        List<Span<Hold>> byRevision = new ArrayList<>();
        List<Span<Hold>> byTime = new ArrayList<>();
        for (Hold hold : holds) {
            long first = hold.revision() == Hold.UNKNOWN_REVISION ? Long.MAX_VALUE : hold.revision();
            long last = hold.revision();
            for (Hold.Mark mark : hold.marks()) {
                checkMark(hold, mark, written.containsKey(mark.value()));
                if (hold.revision() == Hold.UNKNOWN_REVISION) {
                    first = Math.min(first, written.getOrDefault(mark.value(), first));
                }
                last = Math.max(last, written.getOrDefault(mark.value(), 0L));
            }
            byRevision.add(new Span<>(hold, hold.share(), first, last));
            byTime.add(new Span<>(hold, hold.share(), hold.acquiredNanos(), hold.heldNanos() - driftNanos));
        }
        int capacity = holds.get(0).capacity();
        Span.check(byRevision, capacity, all -> tooMany("by revision", all));
        return Span.check(byTime, capacity, all -> tooMany("by time", all));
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

    private void checkMark(Hold hold, Hold.Mark mark, boolean isInLog) {
        boolean isRefused = mark.outcome() == Fenced.REFUSED;
        if (isInLog ? isRefused : mark.outcome() == Fenced.DONE) {
            findings.violation("%s, but the log says otherwise: %s", mark, hold);
        }
        if (isRefused && mark.answeredNanos() < hold.heldNanos() - driftNanos) {
            findings.violation(List.of(hold.picture()), "%s, but it was held even later: %s", mark, hold);
        }
        refused += isRefused ? 1 : 0;
    }

    private void tooMany(String scale, List<Hold> all) {
        findings.violation(
                all.stream().map(Hold::picture).toList(),
                "too many at once %s: %s",
                scale,
                all.stream().map(Hold::toString).collect(Collectors.joining("; ")));
    }
}
