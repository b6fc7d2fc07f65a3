package io.lockstep.node.raft.snapshot;

import io.lockstep.node.raft.RaftLimits;
import java.util.function.LongPredicate;

/**
 * Requests a snapshot once enough log has been applied since the last one. The apply thread counts the entries and
 * their bytes.
 *
 * <p><b>Problem.</b> A snapshot truncates the log up to the previous snapshot. A member that has just installed that
 * older one could not continue from there, and would need the next one. This repeats forever if installing takes longer
 * than writing the log between two snapshots.
 *
 * <p><b>Rule.</b> The next snapshot is delayed while a member is catching up to the newest one, but only until the log
 * has grown to {@link #MAX_DELAY_FACTOR} times its usual length.
 *
 * <p><b>Staggering.</b> A member applies nothing during its checkpoint, and all members count the same log. So the
 * first interval after a start or an installed snapshot is shorter, by a share that differs for each member. Three
 * members take 100, 79 and 63 % of it. The shares are irrational, so that they never add up to whole intervals.
 */
public final class SnapshotTrigger {
    static final int MAX_DELAY_FACTOR = 10;

    private final RaftLimits limits;
    private final LongPredicate awaited;
    private final Runnable request;
    /** Set by the apply thread, cleared by the thread that saved the snapshot. */
    private volatile boolean requested;
    /** Set by the maintenance thread, cleared by the apply thread. */
    private volatile boolean forced;
    /** Apply thread only, like the fields below. */
    private long bytes;

    private long entries;
    private long newestIndex;

    /** The share of the limits at which the next snapshot is due. */
    private double share = 1;

    /** @param awaited tests whether a member is still catching up to an index, and so needs the log after it */
    SnapshotTrigger(RaftLimits limits, LongPredicate awaited, Runnable request) {
        this.limits = limits;
        this.awaited = awaited;
        this.request = request;
    }

    /**
     * Initialises the counters with the entries that were applied after the newest snapshot. Called at startup, before
     * the apply thread runs.
     */
    public void resume(long snapshotIndex, long loggedEntries, long loggedBytes) {
        newestIndex = snapshotIndex;
        entries = loggedEntries;
        bytes = loggedBytes;
    }

    /** Shortens the current interval, by less than half. See {@link SnapshotCoordinator#phase}. */
    void stagger(double phase) {
        share = Math.pow(2, -phase);
    }

    public void count(int entryBytes) {
        bytes += entryBytes;
        entries++;
    }

    /** Makes the next snapshot due, however short the log is. Any thread. */
    void makeDue() {
        forced = true;
    }

    public void check() {
        if (!requested && (forced || isDue(share)) && (isDue(MAX_DELAY_FACTOR) || !awaited.test(newestIndex))) {
            requested = true;
            forced = false;
            share = 1;
            // Entries that are applied during the snapshot count for the next one.
            bytes = 0;
            entries = 0;
            request.run();
        }
    }

    private boolean isDue(double times) {
        return bytes / times >= limits.snapshotLogBytes() || entries / times >= limits.snapshotEntries();
    }

    /** Records that a snapshot up to the given index is being saved, on request or because it was due. */
    void saving(long index) {
        newestIndex = index;
    }

    void installed(long index) {
        newestIndex = index;
        bytes = 0;
        entries = 0;
    }

    void finished() {
        requested = false;
    }
}
