package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import org.jspecify.annotations.Nullable;

/** Reads keys at a given revision: the newest revision in the database directly, and older ones from history. */
record VersionedKeyReader(RowReader reader, RevisionBounds revisions) {
    /**
     * Returns the key's serialised version at the revision, or null if the key was absent.
     *
     * @param withValue if false, the result may be a stub of {@link LargeValues}
     */
    byte @Nullable [] get(byte[] key, long revision, boolean withValue) {
        byte[] row = revision == revisions.stored()
                ? reader.get(ColumnFamily.CURRENT, key)
                : OldVersionLookup.at(reader, key, revisions.past(revision));
        return row != null && withValue ? LargeValues.whole(reader, row) : row;
    }

    /**
     * @param stillAllowed called periodically during long scans; it throws to abort them
     */
    KeyValueScan scan(KeyRange range, long revision, Runnable stillAllowed) {
        return revision == revisions.stored()
                ? new LatestRevisionScan(reader, range)
                : new HistoricalScan(reader, range, revisions.past(revision), false, stillAllowed);
    }
}
