package io.lockstep.node.serve.upkeep;

/**
 * Stores the ages of revisions or leases across restarts. Without this store, a retention period or a TTL would never
 * elapse if it were longer than the time between restarts.
 *
 * <p>An age includes only the time that this member has measured on its monotonic clock while it was running. The wall
 * clock is never read, so an incorrect wall clock cannot cause data to be deleted. After downtime, or if the stored
 * ages are outdated or lost, revisions and leases appear younger than they really are.
 */
public interface RetentionAgeStore {
    /** Returns the numbers that an earlier process stored last; empty if there are none. */
    long[] read();

    /** Replaces the stored numbers in the background. Does not block, and takes ownership of the array. */
    void write(long[] numbers);
}
