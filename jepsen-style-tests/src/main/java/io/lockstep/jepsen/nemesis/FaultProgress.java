package io.lockstep.jepsen.nemesis;

import java.time.Duration;
import java.util.List;

/**
 * What one slow fault has cost the cluster.
 *
 * @param terms how many terms began while the fault lasted
 */
public record FaultProgress(FaultKind kind, long beganNanos, long terms, List<Lease> leases, Traffic traffic) {
    /** The TTL of the leases. Each slow fault lasts longer. */
    public static final Duration TTL = Duration.ofSeconds(10);

    public FaultProgress {
        leases = List.copyOf(leases);
    }

    String describe() {
        return String.format(
                "%d terms, %d leases lost, %d KiB to slow and %d KiB to healthy members%s",
                terms,
                leases.stream().filter(Lease::lost).count(),
                traffic.toSlowBytes >> 10,
                traffic.toHealthyBytes >> 10,
                traffic.snapshot ? ", a snapshot" : "");
    }

    /**
     * A lease that was renewed from before the fault until after the recovery.
     *
     * @param node the member that its holder used
     * @param longestGap the longest time from one attempt to renew it to the next
     */
    public record Lease(int node, boolean lost, Duration longestGap) {}

    /**
     * The bytes between members, from before the fault until after the recovery.
     *
     * @param toSlowBytes those on the busiest link to a member that the fault hit
     * @param toHealthyBytes those on the busiest link to another member; 0 if the fault hit all
     * @param snapshot whether a member that the fault hit has installed a snapshot
     */
    public record Traffic(long toSlowBytes, long toHealthyBytes, boolean snapshot) {}
}
