package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Findings;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.nemesis.Nemesis;
import java.util.List;

/**
 * Demands service during every fault that leaves a majority sound: each member of some majority must acknowledge a write
 * while the fault still lasts. The nemesis prolongs such a fault until that has happened, or for a minute. So a busy
 * machine makes a run longer, and not invalid.
 */
final class ServiceChecker {
    private ServiceChecker() {}

    static CheckResult check(List<FaultRecord> faults) {
        Findings findings = new Findings();
        List<FaultRecord> survivable =
                faults.stream().filter(fault -> fault.kind().leavesQuorum()).toList();
        for (FaultRecord fault : survivable) {
            if (!fault.outage().isEmpty()) {
                findings.violation(
                        "no service during %s, %s: %s", fault.kind().label(), fault.detail(), fault.outage());
            }
        }
        return findings.result(
                "service",
                "writes by way of a majority within " + Nemesis.RECOVERY.toSeconds() + " s, during each of "
                        + survivable.size() + " faults that leave one sound");
    }
}
