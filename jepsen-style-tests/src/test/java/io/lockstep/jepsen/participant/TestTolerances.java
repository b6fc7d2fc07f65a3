package io.lockstep.jepsen.participant;

import io.lockstep.harness.cluster.RequestedCompaction;
import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.participant.CheckerTolerances.FaultInterval;
import java.util.List;

/** Creates the tolerances for tests that are not about {@link LeaseBoundChecker}. */
final class TestTolerances {
    /** A probe has seen every revision from the start, so that checker finds no lease late. */
    private static final LeaseConditions NEVER_LATE = new LeaseConditions(
            new Intervals(List.of()),
            new Intervals(List.of()),
            List.of(),
            List.of(new LeaseConditions.Probe(0, 1, Long.MAX_VALUE)));

    private TestTolerances() {}

    static CheckerTolerances of(
            List<RequestedCompaction> compactions,
            boolean beforeAtOnce,
            double clockDrift,
            List<FaultInterval> troubles) {
        return new CheckerTolerances(compactions, beforeAtOnce, clockDrift, troubles, NEVER_LATE);
    }
}
