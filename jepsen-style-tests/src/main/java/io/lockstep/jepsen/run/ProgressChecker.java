package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.ProbeLoad;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultProgress;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a slow part costs only time: elections end, renewed leases live, and entries are sent about once. A
 * server can fail at all three and still accept a write now and then, which satisfies {@link AvailabilityChecker}. A
 * majority must also serve again soon, and members with a CPU limit must keep serving.
 */
final class ProgressChecker {
    /** One term for a new leader, two for split votes, and four for the elections that a busy machine causes. */
    static final int MAX_TERMS = 7;

    /** A CPU limit is no reason for an election. This allows for a leader that the fault removes, and for split votes. */
    private static final int MAX_TERMS_UNDER_CPU_LIMIT = 3;

    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    /** A pause of 2 s, one election, and the holder's next attempt. */
    private static final Duration MAX_PAUSE_OF_BARE_MAJORITY = Duration.ofSeconds(6);
    /** This much starvation can spoil an election, after which the members double their timeouts. */
    private static final Duration MAX_STARVATION = Duration.ofSeconds(1);

    private static final int MAX_FAILED_CALLS = 100;

    /** A holder that made no attempt for longer than this was stalled itself, so its lease may expire. */
    private static final Duration MAX_RENEWAL_GAP = FaultProgress.TTL.dividedBy(2);

    private static final double MAX_BYTES_RATIO = 1.5;
    /** Under a light load, heartbeats and the responses to forwarded calls outweigh the entries. */
    private static final long SPARE_BYTES = 2 << 20;

    private final ViolationCollector violations = new ViolationCollector();
    private long mostTerms;
    private int leases;
    private int lostLeases;
    private int transfers;

    private ProgressChecker() {}

    /** @param originNanos the time from which reports count seconds */
    static CheckResult check(List<FaultProgress> faults, Intervals starved, long originNanos) {
        ProgressChecker checker = new ProgressChecker();
        for (FaultProgress fault : faults) {
            String name = String.format("%s at %.0f s", fault.kind().label(), (fault.beganNanos() - originNanos) / 1e9);
            checker.checkTerms(name, fault);
            fault.leases().forEach(lease -> checker.checkLease(name, lease));
            if (fault.kind().allowsQuickFailover()) {
                fault.pause().ifPresent(pause -> checker.checkPause(name, pause, maxPause(fault.kind()), starved));
            }
            checker.checkBytes(name, fault);
            checker.checkCalls(name, fault.probes());
        }
        if (checker.leases == 0) {
            checker.violations.inconclusive(
                    "no lease was renewed without a pause: repeat the run on a quieter machine");
        }
        return checker.violations.result(
                "progress",
                String.format(
                        "%d slow faults: at most %d terms in one, %d of %d leases lost, bytes compared in %d",
                        faults.size(), checker.mostTerms, checker.lostLeases, checker.leases, checker.transfers));
    }

    private void checkTerms(String name, FaultProgress fault) {
        if (!fault.kind().leavesQuorum()) {
            return; // no election can succeed
        }
        mostTerms = Math.max(mostTerms, fault.terms());
        int limit = fault.kind().limitsCpu() ? MAX_TERMS_UNDER_CPU_LIMIT : MAX_TERMS;
        if (fault.terms() > limit) {
            violations.violation("%s: %d terms began; the limit is %d", name, fault.terms(), limit);
        }
    }

    private static Duration maxPause(FaultKind kind) {
        return kind == FaultKind.BARE_MAJORITY_PAUSED ? MAX_PAUSE_OF_BARE_MAJORITY : MAX_PAUSE;
    }

    private void checkPause(String name, Interval pause, Duration limit, Intervals starved) {
        if (pause.nanos() <= limit.toNanos()) {
            return;
        }
        String problem = String.format(
                "%s: no majority renewed leases for %.1f s; the limit is %d s",
                name, pause.nanos() / 1e9, limit.toSeconds());
        reportPause(violations, problem, pause, starved);
    }

    /** Reports a pause that was too long. It is no violation if starvation can explain it. */
    static void reportPause(ViolationCollector violations, String problem, Interval pause, Intervals starved) {
        if (starved.nanosIn(pause) > MAX_STARVATION.toNanos()) {
            violations.tooBusy("%s", problem);
        } else {
            violations.violation("%s", problem);
        }
    }

    private void checkCalls(String name, ProbeLoad.Result probes) {
        if (probes.failed() > MAX_FAILED_CALLS) {
            violations.violation(
                    "%s: %d of %d calls failed; the limit is %d",
                    name, probes.failed(), probes.calls(), MAX_FAILED_CALLS);
        }
    }

    private void checkLease(String name, FaultProgress.Lease lease) {
        if (lease.lost() && lease.longestGap().compareTo(MAX_RENEWAL_GAP) > 0) {
            return;
        }
        leases++;
        if (lease.lost()) {
            lostLeases++;
            violations.violation(
                    "%s: n%d's client lost its lease of %d s, although it tried to renew it at least every %d ms",
                    name,
                    lease.node(),
                    FaultProgress.TTL.toSeconds(),
                    lease.longestGap().toMillis());
        }
    }

    /** A healthy member gets the same entries, so its link shows what was written. A snapshot can have any size. */
    private void checkBytes(String name, FaultProgress fault) {
        FaultProgress.Traffic traffic = fault.traffic();
        if (traffic.snapshot() || traffic.toHealthyBytes() == 0) {
            return;
        }
        transfers++;
        // Each new leader may send again what was in flight.
        long limit = (long) ((MAX_BYTES_RATIO + fault.terms()) * traffic.toHealthyBytes()) + SPARE_BYTES;
        if (traffic.toSlowBytes() > limit) {
            violations.violation(
                    "%s: the slow member was sent %d KiB, and a healthy one %d KiB; the limit is %d KiB",
                    name, traffic.toSlowBytes() >> 10, traffic.toHealthyBytes() >> 10, limit >> 10);
        }
    }
}
