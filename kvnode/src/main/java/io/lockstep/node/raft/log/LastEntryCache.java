package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last entry of each of the two latest appends to the log. JRaft needs these entries often: each
 * AppendEntries request contains the term of the entry that precedes the new entries, and JRaft looks that entry up in
 * the log.
 */
final class LastEntryCache {
    /** At most two entries, newest first. Written by JRaft's log thread, read by its replication threads. */
    private volatile List<LogEntry> entries = List.of();

    @Nullable
    LogEntry find(long index) {
        for (LogEntry entry : entries) {
            if (entry.getId().getIndex() == index) {
                return entry;
            }
        }
        return null;
    }

    void add(LogEntry last) {
        List<LogEntry> before = entries;
        entries = before.isEmpty() ? List.of(new IntactEntry(last)) : List.of(new IntactEntry(last), before.get(0));
    }

    void clear() {
        entries = List.of();
    }

    /**
     * An entry that is known to be intact, so that JRaft does not compute the checksum of all its bytes at each lookup.
     */
    static final class IntactEntry extends LogEntry {
        IntactEntry(LogEntry entry) {
            super(entry.getType());
            setId(entry.getId().copy()); // JRaft modifies the original id when it cuts the log
            setPeers(entry.getPeers());
            setOldPeers(entry.getOldPeers());
            setLearners(entry.getLearners());
            setOldLearners(entry.getOldLearners());
            setData(entry.getData());
            if (entry.hasChecksum()) {
                setChecksum(entry.getChecksum());
            }
        }

        @Override
        public boolean isCorrupted() {
            return false;
        }
    }
}
