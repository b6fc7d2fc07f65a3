package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Scans a range at an older revision. A key's current version is used if it is old enough; otherwise the key is looked
 * up in history. Deleted keys can only be found through their landmarks, so the scan merges the landmarks with the
 * current keys.
 */
final class HistoricalScan implements KeyValueScan {
    private static final int KEYS_PER_CHECK = 256;

    private final RowReader reader;
    private final PastRevision revision;
    private final Cursor current;
    private final Cursor landmarks;
    private final Runnable stillAllowed;
    private long walked;
    private byte[] found = new byte[0];

    /**
     * @param stillAllowed called periodically, even while no key matches; it throws to abort the scan
     */
    HistoricalScan(RowReader reader, KeyRange range, PastRevision revision, Runnable stillAllowed) {
        this.reader = reader;
        this.stillAllowed = stillAllowed;
        this.revision = revision;
        this.current = reader.cursor(ColumnFamily.CURRENT, range.start(), range.end());
        byte[] end = range.end() == null ? null : HistoryIndexKey.first(range.end());
        try {
            this.landmarks = reader.cursor(ColumnFamily.LANDMARKS, HistoryIndexKey.first(range.start()), end);
        } catch (RuntimeException e) {
            current.close(); // an open cursor would pin its tables forever
            throw e;
        }
    }

    @Override
    public boolean advance() {
        return advanceWithin(Long.MAX_VALUE);
    }

    /** Returns the next key that the scan would visit, which may be absent at its revision; null at the end. */
    byte @Nullable [] nextKey() {
        return current.valid() || landmarks.valid() ? smallerKey() : null;
    }

    /** Like {@link #advance}, but also returns false once the scan has visited so many keys, present or not. */
    boolean advanceWithin(long maxVisited) {
        while (walked < maxVisited && (current.valid() || landmarks.valid())) {
            byte[] key = smallerKey();
            byte[] newest = null;
            if (current.valid() && Arrays.equals(current.key(), key)) {
                newest = current.value();
                current.next();
            }
            boolean marked = atLandmarkOf(key);
            byte[] value = newest;
            if (!revision.has(newest)) {
                byte[] later = marked ? replacedAtLandmark(key, newest) : newest;
                value = OldVersionLookup.walkBack(reader, key, later, revision.number());
            }
            if (marked) {
                skipLandmarksOf(key);
            }
            if (++walked % KEYS_PER_CHECK == 0) {
                stillAllowed.run();
            }
            if (value != null) {
                found = value;
                return true;
            }
        }
        return false;
    }

    private byte[] smallerKey() {
        if (!landmarks.valid()) {
            return current.key();
        }
        byte[] landmarksKey = HistoryIndexKey.userKeyOf(landmarks.key());
        if (!current.valid()) {
            return landmarksKey;
        }
        byte[] currentKey = current.key();
        return Arrays.compareUnsigned(currentKey, landmarksKey) <= 0 ? currentKey : landmarksKey;
    }

    /**
     * Tries to advance the cursor by one row before it seeks: most keys have a single landmark, and a step is much
     * cheaper.
     */
    private void skipLandmarksOf(byte[] key) {
        if (atLandmarkOf(key)) {
            landmarks.next();
            if (atLandmarkOf(key)) {
                landmarks.seek(HistoryIndexKey.after(key));
            }
        }
    }

    /**
     * Returns the version from which to walk back through a key's history: the version that was replaced at the key's
     * first landmark after the revision. Without such a landmark, returns the newest version.
     */
    private byte @Nullable [] replacedAtLandmark(byte[] key, byte @Nullable [] newest) {
        if (HistoryIndexKey.revisionOf(landmarks.key()) <= revision.number()) {
            landmarks.next(); // as in skipLandmarksOf
            if (atLandmarkOf(key)) {
                landmarks.seek(HistoryIndexKey.of(key, revision.number() + 1));
            }
        }
        return atLandmarkOf(key)
                ? OldVersionLookup.replacedAt(reader, key, HistoryIndexKey.revisionOf(landmarks.key()))
                : newest;
    }

    private boolean atLandmarkOf(byte[] key) {
        return landmarks.valid() && Arrays.equals(HistoryIndexKey.userKeyOf(landmarks.key()), key);
    }

    @Override
    public byte[] row() {
        return found;
    }

    @Override
    public byte[] encoded() {
        return LargeValues.whole(reader, found);
    }

    @Override
    public void close() {
        current.close();
        landmarks.close();
    }
}
