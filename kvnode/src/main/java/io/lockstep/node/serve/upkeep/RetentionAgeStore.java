package io.lockstep.node.serve.upkeep;

/**
 * Stores the ages of revisions or leases across restarts. Without it, a retention period or TTL that is longer than the
 * life of a process would never end.
 *
 * <p>An age counts only the time that this member's processes saw pass on their monotonic clocks. The wall clock is
 * never read, so a wrong one deletes nothing. After downtime, or if the stored ages are old or lost, revisions and
 * leases seem younger than they are.
 */
public interface RetentionAgeStore {
    /** Returns the numbers that an earlier process stored last; empty if there are none. */
    long[] read();

    /** Replaces the stored numbers in the background. Does not block, and takes ownership of the array. */
    void write(long[] numbers);
}
