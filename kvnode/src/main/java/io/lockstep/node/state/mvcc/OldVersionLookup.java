package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.mvcc.RevisionBounds.PastRevision;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the version that a key had at an old revision.
 *
 * <p><b>Problem.</b> The database holds the newest version of each key in one place, so that reads of the present are
 * fast. A read at any older revision that is not compacted must still find the version of that time, without a walk
 * through all of history.
 *
 * <p><b>Rule.</b> Each change holds the version that it replaced. So a read starts with a version that is too new and
 * goes back, from change to change, until it has one that is old enough. It starts with what the first <i>landmark</i>
 * after its revision replaced, or with the newest version if there is no such landmark. Each deletion and each 16th
 * version of a key is a landmark, so a read takes 16 steps at most.
 *
 * <p><b>Why it is safe.</b> There is no deletion between the revision and the start, since that would be a landmark. So
 * if the version at hand was created after the revision, the key was absent then. And no row is missing: a read at
 * revision R needs only changes after R, a compaction to C removes only changes before C, and reads below C are
 * rejected.
 *
 * <p><b>Example.</b> A key is put as "a" in revision 5, as "b" in 7, deleted in 9, and put as "c" in 12:
 *
 * <pre>
 *   newest   c, created in 12
 *   history  5: replaced nothing   7: replaced a   9: replaced b (landmark)   12: replaced nothing
 *
 *   read at 8:   the landmark 9 replaced b, which is from 7: b
 *   read at 6:   the landmark 9 replaced b, which is too new; the change in 7 replaced a, which is from 5: a
 *   read at 10:  no landmark after 10; the newest, c, was created later: absent
 * </pre>
 */
final class OldVersionLookup {
    private OldVersionLookup() {}

    /** Returns the key's version at a revision that is not compacted, or null if the key was absent then. */
    static byte @Nullable [] at(RowReader reader, byte[] key, PastRevision revision) {
        byte[] newest = reader.get(ColumnFamily.CURRENT, key);
        if (revision.has(newest)) {
            return newest;
        }
        try (Cursor landmarks = reader.cursor(
                ColumnFamily.LANDMARKS, HistoryIndexKey.of(key, revision.number() + 1), HistoryIndexKey.after(key))) {
            byte[] later =
                    landmarks.valid() ? replacedAt(reader, key, HistoryIndexKey.revisionOf(landmarks.key())) : newest;
            return walkBack(reader, key, later, revision.number());
        }
    }

    /**
     * Walks back through a key's changes to its version at the given revision.
     *
     * @param later the version to start from: the one that the first landmark after the revision replaced, or the
     *     newest if there is no such landmark
     */
    static byte @Nullable [] walkBack(RowReader reader, byte[] key, byte @Nullable [] later, long revision) {
        byte[] version = later;
        while (version != null) {
            StoredKeyValue kv = StoredKeyValue.of(version);
            if (kv.modRevision() <= revision) {
                return version;
            }
            if (kv.createRevision() > revision) {
                return null;
            }
            version = replacedAt(reader, key, kv.modRevision());
        }
        return null;
    }

    static byte @Nullable [] replacedAt(RowReader reader, byte[] key, long revision) {
        byte[] row = reader.get(ColumnFamily.HISTORY, HistoryRow.rowKey(revision, key));
        if (row == null) {
            throw new IllegalStateException("history lacks the change of a key at revision " + revision);
        }
        return HistoryRow.replacedIn(row);
    }
}
