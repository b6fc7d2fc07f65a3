package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.mvcc.RevisionBounds.PastRevision;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Scans a range at an older revision. A key's current version is used if it is old enough; otherwise the key is looked
 * up in history. Deleted keys can only be found through their landmarks, so the scan merges the landmarks with the
 * current keys, unless the range still has the same keys.
 */
final class HistoricalScan implements KeyValueScan {
    private static final int KEYS_PER_CHECK = 256;

    private final RowReader reader;
    private final PastRevision revision;
    private final Cursor current;
    private final Cursor landmarks;
    private final boolean sameKeys;
    private final Runnable stillAllowed;
    /** The key at each cursor, or null at its end. Each question to a cursor is a native call, so it is asked once. */
    private byte @Nullable [] currentKey;

    private byte @Nullable [] landmarkKey;
    private long landmarkRevision;
    private long walked;
    private byte[] found = new byte[0];

    /**
     * @param sameKeys true only if the range has neither gained nor lost a key since the revision
     * @param stillAllowed called periodically, even while no key matches; it throws to abort the scan
     */
    HistoricalScan(RowReader reader, KeyRange range, PastRevision revision, boolean sameKeys, Runnable stillAllowed) {
        this.sameKeys = sameKeys;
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
        currentKey = current.valid() ? current.key() : null;
        readLandmark();
    }

    @Override
    public boolean advance() {
        return advanceWithin(Long.MAX_VALUE);
    }

    /** Returns the next key that the scan would visit, which may be absent at its revision; null at the end. */
    byte @Nullable [] nextKey() {
        if (sameKeys || landmarkKey == null) {
            return currentKey;
        }
        return currentKey != null && Arrays.compareUnsigned(currentKey, landmarkKey) <= 0 ? currentKey : landmarkKey;
    }

    /** Like {@link #advance}, but also returns false once the scan has visited so many keys, present or not. */
    boolean advanceWithin(long maxVisited) {
        for (byte[] key = nextKey(); key != null && walked < maxVisited; key = nextKey()) {
            byte[] value = visit(key);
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

    /** Moves past the key. Returns its version at the revision, or null if it was absent. */
    private byte @Nullable [] visit(byte[] key) {
        byte[] version = null;
        if (Arrays.equals(currentKey, key)) {
            version = current.value();
            current.next();
            currentKey = current.valid() ? current.key() : null;
        }
        if (isLandmarkUpTo(key, Long.MAX_VALUE) && !revision.has(version)) {
            skipLandmarks(key, revision.number());
            if (Arrays.equals(landmarkKey, key)) {
                version = OldVersionLookup.replacedAt(reader, key, landmarkRevision);
            }
        }
        if (!sameKeys) {
            skipLandmarks(key, Long.MAX_VALUE - 1);
        }
        return OldVersionLookup.walkBack(reader, key, version, revision.number());
    }

    /**
     * Skips the landmarks up to and including the key's at a revision. It tries one step before it seeks: most keys have
     * a single landmark, and a step is much cheaper.
     */
    private void skipLandmarks(byte[] key, long last) {
        if (isLandmarkUpTo(key, last)) {
            landmarks.next();
            readLandmark();
        }
        if (isLandmarkUpTo(key, last)) {
            landmarks.seek(HistoryIndexKey.of(key, last + 1));
            readLandmark();
        }
    }

    /** Returns whether the cursor is at a landmark of a smaller key, or at one of this key up to the revision. */
    private boolean isLandmarkUpTo(byte[] key, long last) {
        int order = landmarkKey == null ? 1 : Arrays.compareUnsigned(landmarkKey, key);
        return order < 0 || (order == 0 && landmarkRevision <= last);
    }

    private void readLandmark() {
        byte[] row = landmarks.valid() ? landmarks.key() : null;
        landmarkKey = row == null ? null : HistoryIndexKey.userKeyOf(row);
        landmarkRevision = row == null ? 0 : HistoryIndexKey.revisionOf(row);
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
