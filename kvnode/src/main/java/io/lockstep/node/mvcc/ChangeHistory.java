package io.lockstep.node.mvcc;

import com.google.protobuf.ByteString;

/** What happened to keys, as far back as it is not compacted. */
public interface ChangeHistory {
    /** What a reader wants to know of the changes of a key. Called on the thread that reads. */
    interface Wanted {
        enum Part {
            NOTHING,
            CHANGE,
            /** And what it replaced. */
            WITH_PREVIOUS
        }

        Part of(long revision, ByteString key);

        /**
         * A single revision changed more than is read at once: this change is left out, and {@link #of} is asked again. It must
         * want less of the key then.
         */
        void leftOut(long revision, ByteString key);
    }

    /** Reads below this revision are refused; at it they still succeed. */
    long compactRevision();

    /** The oldest revision at which a watch can start: the compact revision, or the next one if its changes are not known. */
    default long oldestWatchable() {
        return compactRevision();
    }

    /**
     * Reads history on from a revision; nothing is found in the future.
     *
     * @param wanted asked for each key that changed
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED
     */
    ChangeChunk changes(long from, ChangeChunk.Limit limit, Wanted wanted);
}
