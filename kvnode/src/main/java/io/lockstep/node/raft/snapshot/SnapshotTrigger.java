package io.lockstep.node.raft.snapshot;

import io.lockstep.node.raft.RaftLimits;
import java.util.function.LongPredicate;

/**
 * Requests a snapshot once enough of the log has been applied since the last snapshot. The apply thread reports each
 * entry and its size to this class.
 *
 * <p><b>Problem.</b> Saving a snapshot truncates the log up to the previous snapshot. A member that has not reached
 * that previous snapshot's index yet, for example because it is still installing an even older snapshot, may then find
 * that the entries it needs next are gone. In that case it needs another snapshot. This can repeat forever if
 * installing a snapshot takes longer than the leader needs to write the log between two snapshots.
 *
 * <p><b>Rule.</b> The leader delays the next snapshot while any connected member has not reached the index of the
 * newest snapshot. The delay ends at the latest when the log since the newest snapshot has grown to
 * {@link #MAX_DELAY_FACTOR} times its usual length.
 *
 * <p><b>Staggering.</b> A member applies no entries while it creates a checkpoint. Since all members count the same
 * entries, they would all pause at the same moment. To prevent that, each member multiplies its first interval after a
 * start, or after installing a snapshot, by a different factor. For example, three members use 100 %, 79 % and 63 % of
 * the normal interval. The member with the lowest id keeps the full interval. The other factors are irrational, so that
 * repeated offsets never add up to a whole number of intervals.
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

    /** @param awaited tests whether this member is the leader and a connected member has not reached an index yet */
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
