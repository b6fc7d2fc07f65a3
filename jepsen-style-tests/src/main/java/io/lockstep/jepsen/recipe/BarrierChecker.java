package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.ChartInterval;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks a barrier that a fixed set of parties uses repeatedly. No party may enter before all have arrived. No party
 * may leave before all others have called {@code leave}, or may have lost their leases.
 */
final class BarrierChecker {
    private static final String NAME = "barrier";

    private BarrierChecker() {}

    /**
     * @param parties how many parties the barrier waits for; they are numbered from 0
     * @param driftNanos how much earlier than its owner expects a lease may end, because of clock drift
     */
    static CheckResult check(List<BarrierVisit> visits, int parties, long driftNanos) {
        ViolationCollector violations = new ViolationCollector();
        for (BarrierVisit visit : visits) {
            List<BarrierVisit> near = visits.stream()
                    .filter(other -> other.enterNanos() <= visit.endNanos() && visit.enterNanos() <= other.endNanos())
                    .toList();
            if (visit.hasEntered() && !hadAll(visit, near, parties)) {
                violations.violation(picture(near), "entered before all %d had arrived: %s", parties, visit);
            }
            near.stream()
                    .filter(other -> visit.hasLeft() && isLeftBehind(other, visit, driftNanos))
                    .forEach(other -> violations.violation(
                            picture(near), "left while another party was inside: %s; %s", visit, other));
        }
        long entered = visits.stream().filter(BarrierVisit::hasEntered).count();
        if (entered == 0) {
            violations.inconclusive("no party ever entered the barrier");
        }
        long left = visits.stream().filter(BarrierVisit::hasLeft).count();
        return violations.result(NAME, String.format("%d visits, %d entered, %d left", visits.size(), entered, left));
    }

    /** Whether all parties may have been waiting at some moment during this party's call of {@code enter}. */
    private static boolean hadAll(BarrierVisit visit, List<BarrierVisit> near, int parties) {
        return near.stream()
                .mapToLong(other -> Math.max(other.enterNanos(), visit.enterNanos()))
                .filter(nanos -> nanos <= visit.enteredNanos())
                .anyMatch(nanos -> IntStream.range(0, parties)
                        .allMatch(party ->
                                near.stream().anyMatch(other -> other.party() == party && other.mayCountAt(nanos))));
    }

    /**
     * Returns whether the party of {@code other} was inside the barrier for the whole time that the party of
     * {@code visit} spent in {@code leave}.
     */
    private static boolean isLeftBehind(BarrierVisit other, BarrierVisit visit, long driftNanos) {
        return other.party() != visit.party()
                && other.enteredNanos() < visit.leaveNanos()
                && other.leaveNanos() > visit.leftNanos()
                && other.aliveNanos() - driftNanos > visit.leftNanos();
    }

    private static List<ChartInterval> picture(List<BarrierVisit> near) {
        return near.stream().map(BarrierVisit::picture).toList();
    }
}
