package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a set whose elements are the keys with a prefix. Once an element's write is acknowledged, or a linearizable
 * scan has shown the element, every later linearizable scan must show it.
 *
 * <p>An element is lost if the last scan lacks it, and stale if only earlier scans do. It is a phantom if a scan shows
 * it although it was never written, written later, or rejected. It is a duplicate if one scan shows it twice. An
 * acknowledged element that no later scan covers makes the verdict UNKNOWN.
 */
public final class SetChecker {
    private static final String NAME = "set";

    private SetChecker() {}

    private static final class Element {
        final Operation write;
        long knownNanos = Long.MAX_VALUE;

        @Nullable
        Operation lastPresent;

        @Nullable
        Operation firstMissing;

        @Nullable
        Operation lastMissing;

        int missing;

        Element(Operation write) {
            this.write = write;
            if (write.outcome() == Outcome.OK) {
                knownNanos = write.returnedNanos();
            }
        }
    }

    public static CheckResult check(List<Operation> history, String prefix, long originNanos) {
        ViolationCollector violations = new ViolationCollector();
        Map<String, Element> elements = new HashMap<>();
        List<Operation> scans = new ArrayList<>();
        for (Operation operation : history) {
            if (operation.action() instanceof Action.Write
                    && operation.action().key().startsWith(prefix)) {
                if (elements.put(operation.action().key(), new Element(operation)) != null) {
                    violations.inconclusive(
                            "element %s was added twice", operation.action().key());
                }
            } else if (isJudged(operation, prefix)) {
                scans.add(operation);
            }
        }
        scans.forEach(scan -> learn(scan, elements, violations, originNanos));
        scans.sort(Comparator.comparingLong(Operation::invokedNanos));
        for (Operation scan : scans) {
            findMissing(scan, elements.values());
        }
        elements.values().forEach(element -> report(element, scans, violations, originNanos));
        return violations.result(NAME, elements.size() + " elements, " + scans.size() + " scans");
    }

    private static boolean isJudged(Operation operation, String prefix) {
        return operation.outcome() == Outcome.OK
                && operation.action() instanceof Action.Scan scan
                && scan.key().equals(prefix)
                && scan.consistency() == Consistency.LINEARIZABLE;
    }

    private static void learn(
            Operation scan, Map<String, Element> elements, ViolationCollector violations, long originNanos) {
        Set<String> shown = new HashSet<>();
        for (KeyVersion version : scan.known().versions()) {
            Element element = elements.get(version.key());
            if (!shown.add(version.key())) {
                violations.violation("duplicate %s in %s", version.key(), scan.describe(originNanos));
            } else if (element == null) {
                violations.violation("phantom %s, never added, in %s", version.key(), scan.describe(originNanos));
            } else if (element.write.outcome() == Outcome.FAIL) {
                violations.violation(
                        "phantom: refused %s is in %s",
                        element.write.describe(originNanos), scan.describe(originNanos));
            } else if (scan.returnedNanos() < element.write.invokedNanos()) {
                violations.violation(
                        "phantom: %s is already in %s",
                        element.write.describe(originNanos), scan.describe(originNanos));
            } else {
                element.knownNanos = Math.min(element.knownNanos, scan.returnedNanos());
            }
        }
    }

    private static void findMissing(Operation scan, Iterable<Element> elements) {
        Set<String> shown = new HashSet<>();
        scan.known().versions().forEach(version -> shown.add(version.key()));
        for (Element element : elements) {
            if (shown.contains(element.write.action().key())) {
                element.lastPresent = scan;
            } else if (element.knownNanos < scan.invokedNanos()) {
                element.missing++;
                element.lastMissing = scan;
                if (element.firstMissing == null) {
                    element.firstMissing = scan;
                }
            }
        }
    }

    private static void report(
            Element element, List<Operation> scans, ViolationCollector violations, long originNanos) {
        Operation last = scans.isEmpty() ? null : scans.get(scans.size() - 1);
        if (element.firstMissing != null) {
            boolean lost = element.lastMissing == last;
            violations.violation(
                    "%s: %s, missing from %d scans, first from %s",
                    lost ? "lost" : "stale",
                    element.write.describe(originNanos),
                    element.missing,
                    element.firstMissing.describe(originNanos));
        } else if (element.write.outcome() == Outcome.OK && element.lastPresent == null) {
            violations.inconclusive(
                    "acknowledged, but no later scan covers it: %s", element.write.describe(originNanos));
        }
    }
}
