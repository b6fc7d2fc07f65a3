package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.jepsen.check.AckChecker;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * Checks that a run has provoked the situations that it is meant to test: a pause at every stopping point inside a
 * read, members that an {@code ack=all} write reported as missing, and lost {@code ack=accepted} writes. Otherwise the
 * run is UNKNOWN. It also checks the servers' counters of lost writes.
 */
final class ScenarioCoverageChecker {
    private static final String NAME = "effects";
    private static final String NOTHING_TO_CHECK =
            "nothing to check: it needs -n stops, -w ack, or stale reads with -n none";
    /** The limit for the median staleness bound of a healthy cluster. A huge bound would be correct but useless. */
    private static final long USEFUL_MILLIS = 200;

    private static final String LOST = "lockstep_accepted_writes_lost_total";
    private static final String UNKNOWN = "lockstep_accepted_writes_unknown_total";

    private final List<String> seen = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private Verdict bad = Verdict.UNKNOWN;

    /**
     * The counters that are read from the cluster before it is shut down.
     *
     * @param stepStops how often members paused at each stopping point inside a read
     * @param acceptedLost the servers' count of lost accepted writes; negative if a restart has reset it
     * @param acceptedUnknown the servers' count of accepted writes with an unknown outcome; also negative after a
     *     restart
     */
    record Counters(Map<String, Integer> stepStops, double acceptedLost, double acceptedUnknown) {
        static Counters of(Cluster cluster) throws IOException {
            boolean restarted = cluster.lifetimes().values().stream().anyMatch(times -> times.size() > 1);
            return new Counters(
                    cluster.stepStops(), restarted ? -1 : sum(cluster, LOST), restarted ? -1 : sum(cluster, UNKNOWN));
        }

        private static double sum(Cluster cluster, String metric) throws IOException {
            double sum = 0;
            for (int node : cluster.nodes()) {
                try {
                    OptionalDouble value = cluster.health().metric(node, metric);
                    if (value.isEmpty()) {
                        return -1;
                    }
                    sum += value.getAsDouble();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted", e);
                }
            }
            return sum;
        }
    }

    private ScenarioCoverageChecker() {}

    static CheckResult check(List<Operation> history, List<FaultRecord> faults, Counters counters) {
        ScenarioCoverageChecker checker = new ScenarioCoverageChecker();
        if (faults.stream().anyMatch(fault -> fault.kind() == FaultKind.STOP_AT_STEPS)) {
            checker.stops(counters.stepStops());
        }
        if (history.stream().anyMatch(operation -> operation.action().name().equals("write-all"))) {
            checker.acks(AckChecker.count(history), faults, counters);
        }
        if (faults.isEmpty()) {
            checker.usefulBound(history);
        }
        return new CheckResult(
                NAME,
                checker.problems.isEmpty() ? Verdict.VALID : checker.bad,
                checker.seen.isEmpty() ? NOTHING_TO_CHECK : String.join("; ", checker.seen),
                checker.problems);
    }

    private void stops(Map<String, Integer> counts) {
        counts.forEach((step, count) -> {
            seen.add(count + " stops at " + step);
            if (count == 0) {
                problems.add("no member was ever stopped at step " + step);
            }
        });
    }

    private void acks(AckChecker.Counts counts, List<FaultRecord> faults, Counters counters) {
        seen.add("ack=all writes reported " + counts.named().size() + " members as missing");
        if (faults.stream().anyMatch(ScenarioCoverageChecker::takesAMemberAway) && counts.withMissing() == 0) {
            problems.add("no ack=all write ever reported a missing member");
        }
        if (faults.stream().anyMatch(fault -> fault.kind() == FaultKind.PARTITION_LEADER) && counts.lost() == 0) {
            problems.add("no accepted write was lost with a leader that was cut off");
        }
        if (counters.acceptedLost() < 0) {
            seen.add("the servers' counters were reset by restarts");
            return;
        }
        seen.add(String.format(
                "the servers counted %.0f accepted writes as lost, %.0f as unknown",
                counters.acceptedLost(), counters.acceptedUnknown()));
        boolean tooMany = counters.acceptedLost() > counts.lost() + counts.open();
        boolean tooFew = counts.lost() > counters.acceptedLost() + counters.acceptedUnknown();
        if (tooMany || tooFew) {
            bad = Verdict.INVALID;
            problems.add(counts.lost() + " accepted writes are lost: the servers' counters are wrong");
        }
    }

    /** Returns whether a fault makes a member unreachable for longer than an {@code ack=all} write waits for it. */
    private static boolean takesAMemberAway(FaultRecord fault) {
        return switch (fault.kind()) {
            case PARTITION_HALVES, PARTITION_LEADER, KILL_LEADER, KILL_ONE, PAUSE_ONE, POWER_ONE, AWAY_FOLLOWER -> true;
            default -> false;
        };
    }

    private void usefulBound(List<Operation> history) {
        long[] bounds = history.stream()
                .filter(operation ->
                        operation.outcome() == Outcome.OK && !operation.action().mutates())
                .filter(operation -> operation.action().consistency() != Consistency.LINEARIZABLE)
                .map(operation -> operation.known().stalenessMillis())
                .filter(millis -> millis != Response.UNPROVEN)
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        if (bounds.length == 0) {
            return;
        }
        long median = bounds[bounds.length / 2];
        seen.add("the median bound of a healthy cluster is " + median + " ms; the limit is " + USEFUL_MILLIS + " ms");
        if (median >= USEFUL_MILLIS) {
            problems.add("the median staleness bound of " + median + " ms is too large to be useful");
        }
    }
}
