package io.lockstep.node.state.mvcc;

import com.google.common.primitives.Longs;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.MutationBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Deletes compacted history from the disk, in steps of bounded size. Each step removes only rows below the published
 * compact revision, so no reader of a newer view needs them.
 *
 * <p>A read at revision R needs the changes after R. So a compaction to C drops all changes before C, with their
 * landmarks and large values. The changes at C stay, because a watch may start there, but lose the versions that they replaced. The cost
 * depends on the number of changes, not of keys. Progress is local to this member and affects no response. One thread
 * at a time may call this class, but not the apply thread.
 */
public final class Compactor {
    private static final byte[] PROGRESS_ROW = "compaction".getBytes(StandardCharsets.UTF_8);

    /** About how many bytes a compaction step reads. Values count too: RocksDB must read them to skip them. */
    private static final long BYTES_A_STEP = 8 << 20;

    /** A step is written in pieces of this size, because one revision may have changed millions of keys. */
    private static final long PIECE_BYTES = 1 << 20;

    /** Less deleted history is not worth a merge. */
    private static final long MIN_DEAD_BYTES = 256 << 10;

    private final Database database;
    private final int changesPerStep;
    private final LargeValueGarbageCollector valueCollector;
    /** Written by the compacting thread, read by the threads that wait for a compaction. */
    private volatile long doneTo;
    /** The value of {@link #doneTo} at the last merge, which is not tried twice. Only the merging thread uses it. */
    private long mergedTo;

    /** See {@link #removedBytes()}. The compacting thread adds to it, and a thread that has rewritten the files subtracts. */
    private final AtomicLong removedBytes = new AtomicLong();
    /**
     * See {@link #inheritedBytes()}. A thread that has rewritten the files clears it; the maintenance thread reads it.
     */
    private volatile long inheritedBytes;
    /** What the running step has removed. Compacting thread only. */
    private long stepBytes;

    public Compactor(Database database, int changesPerStep) {
        this.database = database;
        this.changesPerStep = changesPerStep;
        this.valueCollector = new LargeValueGarbageCollector(database);
        byte[] row = database.get(ColumnFamily.META, PROGRESS_ROW);
        this.doneTo = row == null ? 0 : ByteBuffer.wrap(row).getLong();
        this.inheritedBytes = doneTo == 0 ? 0 : database.fileBytes();
    }

    /**
     * Returns an upper bound for the history that this process has compacted, but that is still in the files. Merges
     * other than {@link #rewriteAll} may already have freed any part of it. Any thread.
     */
    public long removedBytes() {
        return removedBytes.get();
    }

    /** Returns the size of the files from before this process started, if they may contain compacted history. */
    public long inheritedBytes() {
        return inheritedBytes;
    }

    /** See {@link Database#compact}. Any thread; calls run one at a time. */
    public synchronized boolean rewriteAll(Runnable releaseViews) {
        long removed = removedBytes.get();
        valueCollector.forget();
        releaseViews.run();
        try {
            return database.compact();
        } finally {
            removedBytes.addAndGet(-removed); // what can't be freed must count against the quota
            inheritedBytes = 0;
        }
    }

    public LargeValueGarbageCollector valueCollector() {
        return valueCollector;
    }

    /** Returns the compact revision up to which history has been deleted from the database. */
    public long doneTo() {
        return doneTo;
    }

    /** Deletes the next part of history, up to a compact revision that has already been published. */
    public void step(long target) {
        if (target <= doneTo) {
            return;
        }
        try (MutationBatch mutations = database.newMutations()) {
            long reached = removeLandmarks(target, mutations);
            mutations.deleteRange(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(doneTo), HistoryRow.firstKeyOf(reached));
            if (reached == target) {
                removeReplacedAt(target, mutations);
            }
            mutations.put(ColumnFamily.META, PROGRESS_ROW, Longs.toByteArray(reached));
            database.write(mutations);
            removedBytes.addAndGet(stepBytes);
            stepBytes = 0;
            doneTo = reached;
        }
    }

    /** Returns whether a merge would free at least as much history as it rewrites. */
    public boolean isMergeDue() {
        if (doneTo == mergedTo) {
            return false;
        }
        byte[] firstKept = HistoryRow.firstKeyOf(doneTo + 1);
        long dead = database.approximateBytes(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(0), firstKept);
        return dead >= Math.max(MIN_DEAD_BYTES, database.approximateBytes(ColumnFamily.HISTORY, firstKept, null));
    }

    /**
     * Frees the disk space of deleted history. The time grows with the history that remains. It may run concurrently
     * with {@link #step}.
     */
    public void merge() {
        mergedTo = doneTo;
        database.merge(ColumnFamily.HISTORY);
        database.merge(ColumnFamily.LANDMARKS);
    }

    /**
     * Deletes the next batch of compacted landmarks and large values. Returns the revision reached: the target, or an earlier revision
     * if the batch is full.
     */
    private long removeLandmarks(long target, MutationBatch mutations) {
        int seen = 0;
        long bytes = 0;
        long last = doneTo;
        byte[] head = new byte[HistoryRow.HEAD_BYTES + LargeValues.HEAD_BYTES];
        try (PiecewiseScan scan = new PiecewiseScan(doneTo, target, mutations)) {
            for (Cursor changes = scan.rows; changes.valid(); changes = scan.next()) {
                int rowBytes = changes.copyValue(head);
                HistoryRow row = HistoryRow.decode(changes.key(), head);
                if (row.revision() > last) {
                    if ((seen >= changesPerStep || bytes >= BYTES_A_STEP) && last > doneTo) {
                        return last;
                    }
                    last = row.revision();
                }
                seen++;
                bytes += rowBytes;
                // Count the replaced version twice: a copy may still be in the file where it was first written.
                stepBytes += row.revision() > doneTo ? (long) row.userKey().length + rowBytes + row.replacedBytes() : 0;
                byte[] replaced = rowBytes > HistoryRow.headBytesIn(head) + LargeValues.HEAD_BYTES
                        ? HistoryRow.replacedIn(head)
                        : null;
                if (replaced != null && LargeValues.isStub(replaced)) {
                    valueCollector.delete(replaced, mutations);
                }
                if (row.landmark()) {
                    mutations.delete(ColumnFamily.LANDMARKS, HistoryIndexKey.of(row.userKey(), row.revision()));
                }
            }
            return target;
        }
    }

    /**
     * Drops the old versions that this revision replaced. A compaction to the revision of a large deletion then frees
     * the space of the deleted keys.
     */
    private void removeReplacedAt(long revision, MutationBatch mutations) {
        try (PiecewiseScan scan = new PiecewiseScan(revision, revision, mutations)) {
            for (Cursor changes = scan.rows; changes.valid(); changes = scan.next()) {
                byte[] head = changes.valueHead(HistoryRow.HEAD_BYTES);
                mutations.put(ColumnFamily.HISTORY, changes.key(), Arrays.copyOf(head, HistoryRow.headBytesIn(head)));
            }
        }
    }

    /**
     * Scans revisions of history, and writes the step's mutations whenever they fill a piece. A crash between two pieces
     * loses nothing: nobody reads what is compacted, and the progress is in the last piece, so the step is repeated.
     */
    private final class PiecewiseScan implements AutoCloseable {
        private final byte[] end;
        private final MutationBatch mutations;
        private Cursor rows;

        PiecewiseScan(long first, long last, MutationBatch mutations) {
            this.end = HistoryRow.firstKeyOf(last + 1);
            this.mutations = mutations;
            this.rows = database.longScan(ColumnFamily.HISTORY, HistoryRow.firstKeyOf(first), end);
        }

        /** Advances, and returns the cursor. Each piece has a new one, because a cursor pins flushed memtables. */
        Cursor next() {
            rows.next();
            if (rows.valid() && mutations.sizeBytes() > PIECE_BYTES) {
                byte[] from = rows.key();
                rows.close();
                database.write(mutations);
                mutations.clear();
                rows = database.longScan(ColumnFamily.HISTORY, from, end);
            }
            return rows;
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
