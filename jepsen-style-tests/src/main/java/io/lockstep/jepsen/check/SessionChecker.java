package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of sessions: each session's reads see its own writes, and never go back in time.
 *
 * <p>It checks this twice: by the revisions in the headers, and by the values alone. Each key has a single writer,
 * whose values end in an increasing number, so a value shows which writes it includes. A write with an unknown outcome
 * may take effect at any time, even after later writes, so its value is ignored.
 */
public final class SessionChecker {
    private static final String NAME = "session";

    private final long originNanos;
    private final ViolationCollector violations = new ViolationCollector();
    private int reads;
    private int afterOwnWrite;
    private int elsewhere;

    private SessionChecker(long originNanos) {
        this.originNanos = originNanos;
    }

    /** What one process has seen. */
    private static final class Seen {
        private long revision;
        private @Nullable Operation by;
        /** For each key, the highest number that this session has read or written successfully. */
        private final Map<String, Long> numbers = new HashMap<>();
        /** For each key, this session's latest write, until the session reads that key. */
        private final Map<String, Operation> written = new HashMap<>();

        private void note(Operation operation) {
            if (by == null || operation.known().revision() >= revision) {
                revision = operation.known().revision();
                by = operation;
            }
        }
    }

    /** Values of writes of unknown outcome. */
    private final Set<String> open = new HashSet<>();

    public static CheckResult check(List<Operation> history, long originNanos) {
        SessionChecker checker = new SessionChecker(originNanos);
        Map<Integer, List<Operation>> sessions = new TreeMap<>();
        for (Operation operation : history) {
            if (operation.action() instanceof Action.Write write && operation.effectIsOpen()) {
                checker.open.add(write.value());
            }
            sessions.computeIfAbsent(operation.process(), process -> new ArrayList<>())
                    .add(operation);
        }
        sessions.values().forEach(checker::judge);
        return checker.violations.result(
                NAME,
                String.format(
                        "%d sessions, %d reads, %d of them after an own write, %d after a change of member",
                        sessions.size(), checker.reads, checker.afterOwnWrite, checker.elsewhere));
    }

    private void judge(List<Operation> session) {
        Seen seen = new Seen();
        for (Operation operation : session) {
            if (operation.outcome() != Outcome.OK || operation.effectIsOpen()) {
                continue;
            }
            if (operation.action() instanceof Action.Write write) {
                seen.note(operation);
                seen.numbers.put(write.key(), number(write.value()));
                seen.written.put(write.key(), operation);
            } else if (operation.action() instanceof Action.Read read) {
                judgeRead(operation, read, seen);
                seen.note(operation);
            }
        }
    }

    private void judgeRead(Operation operation, Action.Read read, Seen seen) {
        Operation before = seen.by;
        if (read.consistency() == Consistency.SESSION) {
            reads++;
            afterOwnWrite += seen.written.remove(read.key()) == null ? 0 : 1;
            elsewhere += before == null || before.node() == operation.node() ? 0 : 1;
        }
        Response response = operation.known();
        if (before != null && response.revision() < seen.revision) {
            violations.violation(
                    "%s: %s after %s",
                    before.action().mutates() ? "does not see its own write" : "sees less than before",
                    operation.describe(originNanos),
                    before.describe(originNanos));
        }
        judgeValue(operation, read, seen);
    }

    private void judgeValue(Operation operation, Action.Read read, Seen seen) {
        @Nullable Long expected = seen.numbers.get(read.key());
        List<KeyVersion> versions = operation.known().versions();
        if (versions.isEmpty()) {
            if (expected != null) {
                violations.violation(
                        "%s is gone, number %d was there: %s", read.key(), expected, operation.describe(originNanos));
            }
            return;
        }
        String value = versions.get(0).value();
        if (open.contains(value)) {
            return;
        }
        long found = number(value);
        if (expected != null && found < expected) {
            violations.violation(
                    "value number %d after number %d: %s", found, expected, operation.describe(originNanos));
        }
        seen.numbers.put(read.key(), found);
    }

    private static long number(String value) {
        return Long.parseLong(value.substring(value.lastIndexOf('.') + 1));
    }
}
