package io.lockstep.node.state.apply;

/**
 * How much disk space and memory the replicated state uses.
 *
 * @param fileBytes the size of RocksDB's live table files
 * @param memoryBytes the size of the memtables, which are not compressed and still contain overwritten rows
 * @param inUseBytes an estimate of the size that would remain after a full RocksDB compaction
 * @param removedBytes an upper bound on the size of the history that this process has compacted, but that is still in
 *     the files
 * @param inheritedBytes the same upper bound for history that was compacted before this process started
 */
public record StateSizes(long fileBytes, long memoryBytes, long inUseBytes, long removedBytes, long inheritedBytes) {
    public long totalBytes() {
        return fileBytes + memoryBytes;
    }

    /** Returns how much of the files a rewrite may free at most. */
    public long freeableBytes() {
        return removedBytes + inheritedBytes;
    }
}
