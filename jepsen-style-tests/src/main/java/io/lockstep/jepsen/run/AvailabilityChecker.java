package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.nemesis.Nemesis;
import java.util.List;

/**
 * Checks that the cluster accepts writes during every fault that spares a majority: each member of some majority must
 * acknowledge a write before the fault ends. The nemesis prolongs such a fault by up to a minute until that has
 * happened. So a busy machine makes a run longer, but not invalid.
 */
final class AvailabilityChecker {
    private AvailabilityChecker() {}

    static CheckResult check(List<FaultRecord> faults) {
        ViolationCollector violations = new ViolationCollector();
        List<FaultRecord> survivable =
                faults.stream().filter(fault -> fault.kind().leavesQuorum()).toList();
        for (FaultRecord fault : survivable) {
            if (!fault.outage().isEmpty()) {
                violations.violation(
                        "no service during %s, %s: %s", fault.kind().label(), fault.detail(), fault.outage());
            }
        }
        return violations.result(
                "service",
                "writes through a majority within " + Nemesis.RECOVERY.toSeconds() + " s, during each of "
                        + survivable.size() + " faults that spare one");
    }
}
