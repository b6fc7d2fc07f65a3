package io.lockstep.jepsen.participant;

import io.lockstep.harness.cluster.RequestedCompaction;
import io.lockstep.jepsen.check.EventLog;
import java.util.List;

/**
 * The deviations that checkers must tolerate in a run.
 *
 * @param compactions the requested compactions, which may have removed old revisions and previous values
 * @param beforeAtOnce false if the server may omit the previous values in a watch's first response, as etcd does
 * @param clockDrift the fraction by which a server's clock may be off, which shortens or lengthens leases
 * @param troubles the times during which faults were in effect, or the cluster did not work; they do not overlap
 * @param leaseConditions what the run has measured about the times in which leases may end late
 */
public record CheckerTolerances(
        List<RequestedCompaction> compactions,
        boolean beforeAtOnce,
        double clockDrift,
        List<FaultInterval> troubles,
        LeaseConditions leaseConditions) {
    /** The time from the start of a fault until the recovery from it, in {@link System#nanoTime}. */
    public record FaultInterval(long fromNanos, long toNanos) {}

    public CheckerTolerances {
        compactions = List.copyOf(compactions);
        troubles = List.copyOf(troubles);
    }

    /** Returns whether an event may lack its previous value, although the watch asked for it. */
    boolean allowsMissingPrevKv(EventLog.Change change, long receivedNanos, boolean isFirst) {
        return (isFirst && !beforeAtOnce)
                || compactions.stream()
                        .anyMatch(each -> each.revision() >= change.revision() && each.sentNanos() - receivedNanos < 0);
    }

    /** Returns whether a compaction up to this revision, or further, was requested. */
    boolean allowsCompactionTo(long revision) {
        return compactions.stream().anyMatch(each -> each.revision() >= revision);
    }

    /** Returns the shortest time that a lease with this TTL may last. */
    long shortest(long ttlNanos) {
        return (long) (ttlNanos / (1 + clockDrift));
    }

    /** Returns the longest time that a lease with this TTL may last. */
    long longest(long ttlNanos) {
        return (long) (ttlNanos / (1 - clockDrift));
    }

    /** Returns how much of an interval was free of faults and recoveries. */
    long faultFreeNanos(long fromNanos, long toNanos) {
        long calm = toNanos - fromNanos;
        for (FaultInterval trouble : troubles) {
            calm -= Math.max(0, Math.min(toNanos, trouble.toNanos()) - Math.max(fromNanos, trouble.fromNanos()));
        }
        return calm;
    }
}
