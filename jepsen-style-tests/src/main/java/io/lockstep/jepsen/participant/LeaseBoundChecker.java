package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.participant.CheckerTolerances.FaultInterval;
import io.lockstep.jepsen.participant.LeaseConditions.Probe;
import io.lockstep.jepsen.participant.LeaseLifetime.Renewal;
import java.util.concurrent.TimeUnit;

/**
 * Checks the manual's bound: a dead holder's lease ends within its TTL, plus the measured outages, plus 2 s. That counts
 * from the last renewal that may have been executed, or from when a leader lost the ages.
 *
 * <p>A starved machine excuses nothing, but it proves nothing either. The verdict is UNKNOWN if only the starved time
 * takes a lease over the bound, or if the outages in that time could hide the lateness of most leases. So could outages
 * that no fault explains, as on a slow disk.
 */
final class LeaseBoundChecker {
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A member may have sent a slower keep-alive to two leaders, and the first may still execute it. */
    private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A member tries for this long to execute a keep-alive, even if the client has left. */
    private static final long RENEWAL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(7);

    /** A probe may notice a member's return this late. */
    private static final long PROBE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CheckerTolerances tolerances;
    private final LeaseConditions conditions;
    private final Intervals outagesOrStarved;
    private final Intervals faults;
    private final ViolationCollector violations;
    private int judged;
    private int hidden;
    private int lateWhileStarved;
    private long latestNanos;

    LeaseBoundChecker(CheckerTolerances tolerances, LeaseConditions conditions, ViolationCollector violations) {
        this.tolerances = tolerances;
        this.conditions = conditions;
        this.outagesOrStarved = conditions.outages().union(conditions.starved());
        this.faults = new Intervals(tolerances.troubles().stream()
                .map(fault -> new Interval(fault.fromNanos(), fault.toNanos()))
                .toList());
        this.violations = violations;
    }

    /** Judges a lease that expired at this revision, which a watch saw at this time. */
    void judge(LeaseLifetime lifetime, long revision, long seenNanos) {
        long goneNanos = Math.min(seenNanos, reachedNanos(revision));
        Interval life = new Interval(Math.min(goneNanos, lastStartNanos(lifetime, goneNanos)), goneNanos);
        long ttlNanos = tolerances.longest(
                TimeUnit.SECONDS.toNanos(lifetime.renewals().get(0).ttlSeconds()));
        long boundNanos = ttlNanos + tolerances.longest(LATE_NANOS);
        long agedNanos = conditions.outages().nanosOutside(life);
        long agedUnstarvedNanos = outagesOrStarved.nanosOutside(life);
        long starvedOutageNanos = conditions.starved().nanosIn(life) - (agedNanos - agedUnstarvedNanos);
        long unexplainedNanos = faults.union(conditions.outages()).nanosIn(life) - faults.nanosIn(life);
        judged++;
        latestNanos = Math.max(latestNanos, agedNanos - ttlNanos);
        if (agedUnstarvedNanos > boundNanos) {
            violations.violation(
                    lifetime.picture(goneNanos),
                    "ended %.3f s late, not counting %.3f s of outages; the limit is 2 s: %s",
                    (agedNanos - ttlNanos) / 1e9,
                    (life.nanos() - agedNanos) / 1e9,
                    lifetime);
        } else if (agedNanos > boundNanos) {
            lateWhileStarved++;
        } else if (agedNanos + Math.max(starvedOutageNanos, unexplainedNanos) > boundNanos) {
            hidden++;
        }
    }

    /** All watches may be at a member that lags, so a probe can be the first to see a revision. */
    private long reachedNanos(long revision) {
        return conditions.probes().stream()
                .filter(probe -> probe.revision() >= revision)
                .mapToLong(Probe::nanos)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the latest time at which the TTL may have started. */
    private long lastStartNanos(LeaseLifetime lifetime, long goneNanos) {
        long renewedNanos = lifetime.renewals().stream()
                .skip(1)
                .filter(renewal -> !renewal.foundGone() && renewal.sentNanos() <= goneNanos)
                .mapToLong(this::executedByNanos)
                .reduce(lifetime.renewals().get(0).receivedNanos(), Math::max);
        return conditions.agesLostNanos().stream()
                .filter(lost -> lost <= goneNanos + PROBE_DELAY_NANOS)
                .reduce(renewedNanos, Math::max);
    }

    /** A keep-alive without a prompt response may wait in a paused member, or behind a cut link, until that fault ends. */
    private long executedByNanos(Renewal renewal) {
        if (renewal.answered() && renewal.receivedNanos() - renewal.sentNanos() < PROMPT_NANOS) {
            return renewal.receivedNanos();
        }
        long timedOutNanos = renewal.sentNanos() + RENEWAL_TIMEOUT_NANOS;
        return tolerances.troubles().stream()
                .filter(trouble -> trouble.fromNanos() <= timedOutNanos)
                .mapToLong(FaultInterval::toNanos)
                .reduce(timedOutNanos, Math::max);
    }

    /** Reports what could not be judged, and returns the end of the summary. */
    String finish() {
        if (lateWhileStarved > 0 || 2 * hidden > judged) {
            violations.tooBusy(
                    "%d of %d leases ended late while it was starved or slow", lateWhileStarved + hidden, judged);
        } else if (conditions.probes().isEmpty()) {
            violations.tooBusy("no member ever answered promptly");
        }
        return String.format(", or %.1f s without outages", latestNanos / 1e9);
    }
}
