package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks watches against the log of all changes. A watch must receive every event exactly once, in order and in whole
 * revisions, and no event after a progress notification that covers it. This must hold across broken streams.
 */
final class WatchChecker {
    private static final String NAME = "watch";

    private final EventLog log;
    private final CheckerTolerances tolerances;

    private final ViolationCollector violations = new ViolationCollector();
    private int events;
    private int resumed;
    private int progress;

    private WatchChecker(EventLog log, CheckerTolerances tolerances) {
        this.log = log;
        this.tolerances = tolerances;
    }

    static CheckResult check(List<WatchRecord> records, EventLog log, CheckerTolerances tolerances) {
        WatchChecker checker = new WatchChecker(log, tolerances);
        records.forEach(checker::judge);
        if (checker.events == 0) {
            checker.violations.inconclusive("no watch received any event");
        }
        return checker.violations.result(
                NAME,
                String.format(
                        "%d watches, %d events, resumed %d times, %d progress notifications",
                        records.size(), checker.events, checker.resumed, checker.progress));
    }

    private void judge(WatchRecord record) {
        Optional<String> wrong = new OneWatch(record).firstWrong();
        wrong.ifPresent(text -> violations.violation("%s (%s): %s", record.name(), record.spec(), text));
    }

    /**
     * Checks the record of one watch. It stops at the first violation, because later ones would only follow from it.
     */
    private final class OneWatch {
        private final WatchRecord record;
        /** The events that the watch must receive. They are known once its creation has fixed the start revision. */
        private List<EventLog.Change> due = List.of();

        private int next;
        private boolean created;
        /** Whether no event has arrived since the watch was last created or resumed. */
        private boolean isFirst;

        private long lastProgress;
        private long lastRevision;
        private long askedFrom;

        OneWatch(WatchRecord record) {
            this.record = record;
        }

        Optional<String> firstWrong() {
            for (WatchMessage message : record.told()) {
                Optional<String> wrong = wrongIn(message);
                if (wrong.isPresent()) {
                    return wrong;
                }
            }
            if (record.dueTo() > 0 && !created) {
                return Optional.of("was never created");
            }
            return next < due.size() && due.get(next).revision() <= record.dueTo()
                    ? Optional.of("never received " + due.get(next) + " and " + (due.size() - next - 1) + " more")
                    : Optional.empty();
        }

        private Optional<String> wrongIn(WatchMessage message) {
            if (message instanceof WatchMessage.Created response) {
                return created(response);
            }
            if (message instanceof WatchMessage.Events response) {
                return events(response);
            }
            if (message instanceof WatchMessage.Progress response) {
                return progress(response.revision());
            }
            return message instanceof WatchMessage.Canceled canceled ? canceled(canceled) : Optional.empty();
        }

        /**
         * Checks that a cancellation was justified by a compaction. The watch then continues at the compact revision.
         */
        private Optional<String> canceled(WatchMessage.Canceled response) {
            if (response.compactRevision() <= Math.max(askedFrom, Math.max(lastRevision, lastProgress) + 1)) {
                return Optional.of("was cancelled, although its next revision was not compacted: " + response);
            }
            if (!tolerances.allowsCompactionTo(response.compactRevision())) {
                return Optional.of("was cancelled for a compaction that nobody asked for: " + response);
            }
            while (next < due.size() && due.get(next).revision() < response.compactRevision()) {
                next++;
            }
            return Optional.empty();
        }

        private Optional<String> created(WatchMessage.Created response) {
            askedFrom = response.from() > 0 ? response.from() : response.revision() + 1;
            if (response.revision() < 1 || response.revision() > log.lastRevision()) {
                return Optional.of("created at revision " + response.revision() + ", which never existed");
            }
            isFirst = true;
            if (created) {
                resumed++;
            } else {
                created = true;
                due = log.changes().stream()
                        .filter(change ->
                                change.revision() >= askedFrom && record.spec().wants(change))
                        .toList();
            }
            return Optional.empty();
        }

        private Optional<String> events(WatchMessage.Events response) {
            if (!created) {
                return Optional.of("received " + response + " before it was created");
            }
            List<EventLog.Change> group = new ArrayList<>();
            for (WatchMessage.ReceivedEvent seen : response.events()) {
                if (group.isEmpty()) {
                    group = nextRevision();
                }
                Optional<String> wrong = event(seen, group, response.nanos());
                if (wrong.isPresent()) {
                    return wrong;
                }
                events++;
                lastRevision = seen.change().revision();
            }
            isFirst = false;
            if (!group.isEmpty()) {
                return Optional.of("received half of revision " + lastRevision + " in one response, without " + group);
            }
            return response.revision() < lastRevision
                    ? Optional.of(
                            "received revision " + lastRevision + " from a member at revision " + response.revision())
                    : Optional.empty();
        }

        /** Removes and returns the expected changes of the next revision; empty if no more are expected. */
        private List<EventLog.Change> nextRevision() {
            List<EventLog.Change> group = new ArrayList<>();
            while (next < due.size()
                    && (group.isEmpty()
                            || due.get(next).revision() == group.get(0).revision())) {
                group.add(due.get(next++));
            }
            return group;
        }

        private Optional<String> event(WatchMessage.ReceivedEvent seen, List<EventLog.Change> group, long toldNanos) {
            EventLog.Change change = seen.change();
            if (change.revision() <= lastProgress) {
                return Optional.of(
                        "received " + change + " after a progress notification for revision " + lastProgress);
            }
            if (group.isEmpty()) {
                return Optional.of("received " + change + ", which is repeated, out of order or not in the log");
            }
            if (!group.remove(change)) {
                return Optional.of("received " + change + " where " + group.get(0) + " was expected");
            }
            KeyVersion expected = record.spec().before()
                    ? log.stateAt(change.key(), change.revision() - 1).orElse(null)
                    : null;
            boolean forgotten = seen.before() == null && tolerances.allowsMissingPrevKv(change, toldNanos, isFirst);
            return forgotten || Objects.equals(seen.before(), expected)
                    ? Optional.empty()
                    : Optional.of("received the previous value " + seen.before() + " for " + change + ", expected "
                            + expected);
        }

        private Optional<String> progress(long revision) {
            progress++;
            if (revision > log.lastRevision()) {
                return Optional.of("progress to revision " + revision + ", which never existed");
            }
            if (revision < lastProgress || revision < lastRevision) {
                return Optional.of("progress to revision " + revision + " after progress to " + lastProgress
                        + " and events of " + lastRevision);
            }
            if (next < due.size() && due.get(next).revision() <= revision) {
                return Optional.of("progress to revision " + revision + ", but has not yet received " + due.get(next));
            }
            lastProgress = revision;
            return Optional.empty();
        }
    }
}
