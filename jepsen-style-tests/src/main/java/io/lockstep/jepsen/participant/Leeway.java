package io.lockstep.jepsen.participant;

import io.lockstep.harness.cluster.Compaction;
import io.lockstep.jepsen.check.EventLog;
import java.util.List;

/**
 * What a server may do though it looks wrong.
 *
 * @param compactions what was before a change that one of them has reached may be gone
 * @param beforeAtOnce false: the server forgets it for changes that come in the very moment in which it makes a watch
 * @param clockDrift by how much its clock may be wrong, as a share of 1: leases are so much shorter or longer
 * @param troubles when faults were at work, or the cluster recovered from them
 */
public record Leeway(List<Compaction> compactions, boolean beforeAtOnce, double clockDrift, List<Trouble> troubles) {
    /** Times are of the harness' clock. */
    public record Trouble(long fromNanos, long toNanos) {}

    public Leeway {
        compactions = List.copyOf(compactions);
        troubles = List.copyOf(troubles);
    }

    /** Whether a watch may be told of a change without the value before it, though it asked for that. */
    boolean allowNothingBefore(EventLog.Change change, long toldNanos, boolean isFirst) {
        return (isFirst && !beforeAtOnce)
                || compactions.stream()
                        .anyMatch(each -> each.revision() >= change.revision() && each.sentNanos() - toldNanos < 0);
    }

    /** Whether somebody asked for all before a revision to be forgotten. */
    boolean allowsCompactionTo(long revision) {
        return compactions.stream().anyMatch(each -> each.revision() >= revision);
    }

    /** How soon a lease may end. */
    long shortest(long ttlNanos) {
        return (long) (ttlNanos / (1 + clockDrift));
    }

    /** How long it may last. */
    long longest(long ttlNanos) {
        return (long) (ttlNanos / (1 - clockDrift));
    }

    /** How much of a time was without trouble. */
    long calmNanos(long fromNanos, long toNanos) {
        long calm = toNanos - fromNanos;
        for (Trouble trouble : troubles) {
            calm -= Math.max(0, Math.min(toNanos, trouble.toNanos()) - Math.max(fromNanos, trouble.fromNanos()));
        }
        return calm;
    }
}
