package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The change of one key at one revision, as watchers see it.
 *
 * @param put the new version, or null if the key was deleted
 * @param previous the replaced version, or null if the key was absent or that version is compacted
 */
public record KeyChange(
        long revision,
        ByteString key,
        @Nullable KeyValue put,
        @Nullable StoredKeyValue previous,
        ChangeStamp stamp) {
    static final int OVERHEAD_BYTES = 128;

    /** A change whose time and author are unknown. */
    public KeyChange(long revision, ByteString key, @Nullable KeyValue put, @Nullable StoredKeyValue previous) {
        this(revision, key, put, previous, ChangeStamp.UNKNOWN);
    }

    /**
     * Reads the replaced value, if that is large and no command has needed it. The apply thread calls this before it
     * passes the change to another thread, and before it lets a compaction remove that value.
     */
    public void readPrevious() {
        if (previous != null) {
            previous.readValue();
        }
    }

    /** Estimates the memory that this change occupies. */
    public long sizeBytes() {
        return OVERHEAD_BYTES
                + key.size()
                + (put == null ? 0 : put.getValue().size() + key.size())
                + (previous == null ? 0 : previous.sizeBytes());
    }
}
