package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.MachineCapability;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** What the machine must be able to do for tests with real faults. */
public final class MachineRequirements {
    /** Probed only once, by the first test that asks, because probing takes seconds. */
    private static final class Probed {
        static final List<MachineCapability> CAPABILITIES = MachineCapability.probe();
    }

    private MachineRequirements() {}

    /** Skips the test, loudly, if something is missing; in CI that is a failure. */
    public static void require(String... names) {
        List<String> missing = Probed.CAPABILITIES.stream()
                .filter(each -> List.of(names).contains(each.name()) && !each.present())
                .map(each -> "no " + each.name() + ": " + each.detail())
                .toList();
        require(missing.isEmpty(), String.join("; ", missing));
    }

    public static void require(boolean present, String otherwise) {
        if (present) {
            return;
        }
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError("in CI this must not be missing: " + otherwise);
        }
        System.err.println("SKIPPED: tests with real faults, because of " + otherwise);
        Assumptions.abort(otherwise);
    }
}
