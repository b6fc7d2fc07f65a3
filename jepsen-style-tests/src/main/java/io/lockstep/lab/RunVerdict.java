package io.lockstep.lab;

import java.util.ArrayList;
import java.util.List;

/**
 * What went wrong in a run. The page, the terminal and the exit code all follow from it.
 *
 * @param violations the guarantees that the cluster broke
 * @param gaps what could not be measured
 * @param doubts why the figures may mislead; these do not fail the run
 */
record RunVerdict(List<String> violations, List<String> gaps, List<String> doubts) {
    /** Some calls fail after a fault while connections come back, so a few failures are no sign of overload. */
    private static final int LEAST_HEALTHY_PERCENT = 90;

    static RunVerdict of(LabResults results) {
        return new RunVerdict(violationsOf(results), gapsOf(results), doubtsOf(results));
    }

    boolean passed() {
        return violations.isEmpty() && gaps.isEmpty();
    }

    private static List<String> violationsOf(LabResults results) {
        List<String> found = new ArrayList<>();
        for (LabResults.ReadFigures read : results.reads()) {
            if (read.broken() > 0) {
                found.add(read.broken() + " of the " + read.level().id() + " reads were staler than promised");
            }
        }
        for (ConsistencyOrAckLevel durable : List.of(ConsistencyOrAckLevel.QUORUM, ConsistencyOrAckLevel.ALL)) {
            if (results.write(durable).lost() > 0) {
                found.add(results.write(durable).lost() + " of the writes with ack=" + durable.id() + " were lost");
            }
        }
        if (results.shop().transactions().oversold() > 0) {
            found.add("transactions oversold the stock by "
                    + results.shop().transactions().oversold());
        }
        return found;
    }

    private static List<String> gapsOf(LabResults results) {
        List<String> found = new ArrayList<>(results.circumstances().gaps());
        for (InjectedFault.Kind kind : InjectedFault.Kind.values()) {
            if (results.fault(kind).isEmpty()) {
                found.add("the " + kind.label());
            }
        }
        if (results.fault(InjectedFault.Kind.PARTITION).isPresent() && !results.hasMinority()) {
            found.add("the minority (no read was sent to it in time)");
        }
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.values()) {
            if (results.figures(level).all().answered() == 0) {
                found.add("the level " + level.id() + " (no call was answered in time)");
            }
        }
        return found;
    }

    private static List<String> doubtsOf(LabResults results) {
        if (results.healthy().failed() == 0 || results.healthy().percent() >= LEAST_HEALTHY_PERCENT) {
            return List.of();
        }
        return List.of("Only " + NumberFormatter.percent(results.healthy())
                + " of the calls outside the faults were answered in time."
                + " The machine may be overloaded, so run the lab again when it is idle.");
    }
}
