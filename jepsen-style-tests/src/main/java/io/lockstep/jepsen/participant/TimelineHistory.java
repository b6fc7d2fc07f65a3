package io.lockstep.jepsen.participant;

import io.lockstep.harness.cluster.DataLoss;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.workload.BackgroundWorkload;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What Java clients saw across restores, wipes, drills and promotions, and the checks of that history.
 *
 * <p>These faults discard history, so there is no log to compare with. Instead, all clients swap one key, and each write
 * records the value that it replaces, its parent. The writes therefore form a tree, which may branch only at a loss of
 * data. A watch must stay on one path of that tree.
 *
 * <p>A wiped cluster can't know the earlier revisions. So revisions and tokens are compared only between two wipes.
 *
 * @param surprises the clients that did not recover, and the exceptions that killed their threads
 */
public record TimelineHistory(
        List<Write> writes, List<Hold> holds, List<Watched> watches, List<DataLoss> losses, List<String> surprises) {
    /**
     * @param id the value that was written. Ids rise in the order in which the writes were sent
     * @param parent the value that it replaces; 0 if the key was missing
     * @param revision 0 unless the write was acknowledged
     */
    public record Write(long id, long parent, long revision, long sentNanos, long endedNanos) {}

    public record Hold(long token, long requestedNanos, long acquiredNanos) {}

    public record Event(long id, long revision) {}

    /**
     * @param startedNanos when the call that started the watch returned
     * @param awaited an acknowledged write that the watch has had ample time to deliver; 0 for none
     * @param failed whether the watch ended with an error
     */
    public record Watched(long startedNanos, List<Event> events, long awaited, boolean failed) {}

    List<CheckResult> check() {
        Map<Long, Write> byId = new HashMap<>();
        writes.forEach(write -> byId.put(write.id(), write));
        return List.of(checkRevisions(byId), checkTokens(), checkWatches(byId), checkLeadingSite(byId));
    }

    private CheckResult checkRevisions(Map<Long, Write> byId) {
        ViolationCollector violations = new ViolationCollector();
        List<Event> seen = Stream.concat(
                        acknowledged().stream().map(write -> new Event(write.id(), write.revision())),
                        watches.stream().flatMap(watch -> watch.events().stream()))
                .distinct()
                .sorted(Comparator.comparingLong(Event::id))
                .toList();
        Map<Long, Write> byRevision = new HashMap<>();
        for (Event event : seen) {
            Write write = byId.get(event.id());
            Write earlier = write == null ? null : byRevision.put(event.revision(), write);
            if (write != null && earlier != null && !isWiped(earlier.sentNanos(), write.endedNanos())) {
                violations.violation(
                        "revision %d means both write %d and write %d", event.revision(), earlier.id(), write.id());
            }
        }
        return violations.result("revisions", seen.size() + " revisions, " + losses.size() + " losses of data");
    }

    private CheckResult checkTokens() {
        ViolationCollector violations = new ViolationCollector();
        List<Hold> sorted = holds.stream()
                .sorted(Comparator.comparingLong(Hold::acquiredNanos))
                .toList();
        for (int index = 0; index < sorted.size(); index++) {
            Hold hold = sorted.get(index);
            // A response may be delayed, so only a hold that began before this request is known to be earlier.
            int before = index - 1;
            while (before >= 0 && sorted.get(before).acquiredNanos() >= hold.requestedNanos()) {
                before--;
            }
            if (before >= 0
                    && sorted.get(before).token() >= hold.token()
                    && !isWiped(sorted.get(before).requestedNanos(), hold.acquiredNanos())) {
                violations.violation(
                        "the fencing token went from %d to %d",
                        sorted.get(before).token(), hold.token());
            }
        }
        return violations.result("fencing tokens", holds.size() + " holds of a mutex");
    }

    private CheckResult checkWatches(Map<Long, Write> byId) {
        ViolationCollector violations = new ViolationCollector();
        for (Watched watch : watches) {
            long last = 0;
            for (Event event : watch.events()) {
                Write write = byId.get(event.id());
                Write parent = write == null ? null : byId.get(write.parent());
                if (write == null) {
                    violations.violation("a watch got the drill's write, at revision %d", event.revision());
                } else if (last != 0 && write.parent() != last) {
                    violations.violation(
                            "a watch went from write %d to write %d, which replaced %d, without an error",
                            last, write.id(), write.parent());
                } else if (last == 0 && parent != null && parent.sentNanos() > watch.startedNanos()) {
                    violations.violation("a watch missed write %d, which was sent after its start", parent.id());
                }
                last = event.id();
            }
            if (!watch.failed() && watch.awaited() > Math.max(0, last)) {
                violations.violation("a watch got neither write %d nor an error", watch.awaited());
            }
        }
        long failed = watches.stream().filter(Watched::failed).count();
        return violations.result("watches", watches.size() + " watches, of which " + failed + " ended with an error");
    }

    /** A write that a second site has acknowledged starts a branch, although no data was lost. */
    private CheckResult checkLeadingSite(Map<Long, Write> byId) {
        ViolationCollector violations = new ViolationCollector();
        List<Write> acknowledged = acknowledged();
        for (int index = 1; index < acknowledged.size(); index++) {
            Write earlier = acknowledged.get(index - 1);
            Write write = acknowledged.get(index);
            Write ancestor = write;
            while (ancestor != null && ancestor.id() > earlier.id()) {
                ancestor = byId.get(ancestor.parent());
            }
            long endedNanos = Math.max(earlier.endedNanos(), write.endedNanos());
            if (!earlier.equals(ancestor)
                    && lossesBetween(earlier.sentNanos(), endedNanos).findAny().isEmpty()) {
                violations.violation(
                        "two sites acknowledged writes: write %d at revision %d does not build on write %d at revision %d",
                        write.id(), write.revision(), earlier.id(), earlier.revision());
            }
        }
        if (writes.stream().anyMatch(write -> write.parent() == Long.parseLong(BackgroundWorkload.OF_DRILL))) {
            violations.violation("a linearizable read returned the drill's write");
        }
        surprises.forEach(surprise -> violations.violation("%s", surprise));
        return violations.result("leading site", acknowledged.size() + " acknowledged writes");
    }

    private List<Write> acknowledged() {
        return writes.stream()
                .filter(write -> write.revision() != 0)
                .sorted(Comparator.comparingLong(Write::id))
                .toList();
    }

    private boolean isWiped(long fromNanos, long toNanos) {
        return lossesBetween(fromNanos, toNanos).anyMatch(DataLoss::wiped);
    }

    private Stream<DataLoss> lossesBetween(long fromNanos, long toNanos) {
        return losses.stream().filter(loss -> fromNanos <= loss.nanos() && loss.nanos() <= toNanos);
    }
}
