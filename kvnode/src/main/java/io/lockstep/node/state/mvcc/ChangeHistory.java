package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import java.util.List;

/** The changes of all keys since the compact revision. */
public interface ChangeHistory {
    /** Selects what a reader wants from each change. Called on the reading thread. */
    interface ChangeFilter {
        enum Part {
            NOTHING,
            CHANGE,
            /** The change together with the version that it replaced. */
            WITH_PREVIOUS
        }

        Part of(long revision, ByteString key);

        /**
         * Reports that a change was left out, because the changes of its revision exceed the size limit. {@link #of} is
         * then called again for the same key, and must select less data.
         */
        void leftOut(long revision, ByteString key);
    }

    /** Returns the oldest revision that can still be read. */
    long compactRevision();

    /**
     * Returns the oldest revision at which a watch can start: the compact revision, or the next one if the changes of
     * the compact revision are unknown.
     */
    default long oldestWatchable() {
        return compactRevision();
    }

    /** Returns the revisions that restores have skipped, oldest first. {@link #changes} passes over them. */
    default List<RevisionBounds.Gap> gaps() {
        return List.of();
    }

    /**
     * Reads history, starting at the given revision. A future revision gives an empty chunk.
     *
     * @param filter called for each key that changed
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED
     */
    ChangeChunk changes(long from, ChangeChunk.Limit limit, ChangeFilter filter);
}
