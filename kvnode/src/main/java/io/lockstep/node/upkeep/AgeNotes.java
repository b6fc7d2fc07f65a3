package io.lockstep.node.upkeep;

/**
 * Carries the ages of revisions or leases across a restart, so that a period that is longer than a process's life ends.
 *
 * <p>An age is only time that this member's processes saw pass on their monotonic clocks. The wall clock is never read,
 * so a wrong one deletes nothing. A stop, or a note that is old or lost, makes things seem younger than they are.
 */
public interface AgeNotes {
    /** Returns the numbers that an earlier process has noted last; empty if there are none. */
    long[] read();

    /** Replaces the note, soon. Does not block, and takes ownership of the array. */
    void write(long[] numbers);
}
