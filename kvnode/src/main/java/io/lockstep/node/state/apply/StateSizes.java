package io.lockstep.node.state.apply;

/**
 * How much disk and memory the state takes.
 *
 * @param fileBytes live tables
 * @param memoryBytes memtables, which are not compressed and keep overwritten rows
 * @param inUseBytes an estimate of what a full compaction would leave
 * @param removedBytes an upper bound for the history that this process has compacted, but that is still in the files
 * @param inheritedBytes the same for history that was compacted before this process started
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
