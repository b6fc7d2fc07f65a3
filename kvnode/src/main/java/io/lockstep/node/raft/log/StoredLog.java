package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log entries on disk, in one of two formats: RocksDB or segment files. JRaft's log thread modifies the log, and
 * any thread may read it.
 */
sealed interface StoredLog permits RocksLog, SegmentLog {
    long first();

    /** Returns {@code first() - 1} if there is no entry. */
    long last();

    /**
     * Returns null if the index is outside the log.
     *
     * @throws IOException if the entry is missing or damaged
     */
    @Nullable
    LogEntry read(long index) throws IOException;

    /** Returns the configuration entries, oldest first. Only for the thread that starts JRaft. */
    List<LogEntry> configurations() throws IOException;

    /** Estimates the size of the entries from {@code after + 1} to {@code last}. */
    long bytes(long after, long last);

    /** Appends entries to the log. They are durable on return. */
    void append(List<LogEntry> entries) throws IOException;

    /**
     * Drops the entries before this index, which must be in the log or be the next one. Some may reappear after a
     * restart.
     */
    void cutBefore(long first) throws IOException;

    /** Durably drops the entries after this one. */
    void cutAfter(long last) throws IOException;

    /** Durably drops all entries. The next one has this index. */
    void restartAt(long next) throws IOException;

    void close() throws IOException;
}
