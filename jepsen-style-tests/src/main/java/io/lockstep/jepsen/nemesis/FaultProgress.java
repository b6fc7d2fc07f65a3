package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.ProbeLoad;
import io.lockstep.jepsen.check.Intervals.Interval;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What one slow fault has cost the cluster.
 *
 * @param terms how many terms began while the fault lasted
 * @param probes the calls that the members had to serve meanwhile; there are none without a CPU limit
 */
public record FaultProgress(
        FaultKind kind, long beganNanos, long terms, List<Lease> leases, Traffic traffic, ProbeLoad.Result probes) {
    /** The TTL of the leases. Each slow fault lasts longer. */
    public static final Duration TTL = Duration.ofSeconds(10);

    public FaultProgress {
        leases = List.copyOf(leases);
    }

    /** Returns the longest pause that the holders at the best majority of members saw; empty if none reported. */
    public Optional<Interval> pause() {
        return leases.stream()
                .map(Lease::longestPause)
                .sorted(Comparator.comparingLong(Interval::nanos))
                .skip(leases.size() / 2)
                .findFirst();
    }

    String describe() {
        long lost = leases.stream().filter(Lease::lost).count();
        if (kind.limitsCpu()) {
            return String.format(
                    "%d terms, %d leases lost, %d of %d calls failed, the longest took %d ms",
                    terms,
                    lost,
                    probes.failed(),
                    probes.calls(),
                    probes.longest().toMillis());
        }
        if (!kind.countsBytes()) {
            return String.format("%d terms, %d leases lost", terms, lost);
        }
        return String.format(
                "a pause of %.1f s, %d terms, %d leases lost, %d KiB to slow and %d KiB to healthy members%s",
                pause().map(Interval::nanos).orElse(0L) / 1e9,
                terms,
                lost,
                traffic.toSlowBytes >> 10,
                traffic.toHealthyBytes >> 10,
                traffic.snapshot ? ", a snapshot" : "");
    }

    /**
     * A lease that was renewed from before the fault until after the recovery.
     *
     * @param node the member that its holder used
     * @param longestGap the longest time from one attempt to renew it to the next
     * @param longestPause the longest time from one response to the next
     */
    public record Lease(int node, boolean lost, Duration longestGap, Interval longestPause) {}

    /**
     * The bytes between members, from before the fault until after the recovery.
     *
     * @param toSlowBytes those on the busiest link to a member that the fault hit
     * @param toHealthyBytes those on the busiest link to another member; 0 if the fault hit all
     * @param snapshot whether a member that the fault hit has installed a snapshot
     */
    public record Traffic(long toSlowBytes, long toHealthyBytes, boolean snapshot) {}
}
