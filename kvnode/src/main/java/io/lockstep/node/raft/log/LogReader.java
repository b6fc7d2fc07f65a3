package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Optional;

/**
 * Reads the log of a running member. The calling thread must never be interrupted, because an interrupt would close the
 * log's files.
 */
public final class LogReader {
    /** @param data empty for Raft's own entries, which hold no commands */
    public record Entry(long term, ByteString data) {}

    private final GuardedLogStorage log;

    public LogReader(GuardedLogStorage log) {
        this.log = log;
    }

    /** Returns empty if the log no longer has the entry, or can't read it. */
    public Optional<Entry> entry(long index) {
        return Optional.ofNullable(log.read(index))
                .map(entry -> new Entry(
                        entry.getId().getTerm(),
                        entry.getType() == EntryType.ENTRY_TYPE_DATA
                                ? UnsafeByteOperations.unsafeWrap(entry.getData())
                                : ByteString.EMPTY));
    }

    /** Estimates the size of the entries after this one. */
    public long bytesAfter(long index) {
        return log.estimateBytes(index, log.durableIndex());
    }
}
