package io.lockstep.node.state.apply;

/**
 * How much disk and memory the state takes.
 *
 * @param fileBytes live tables
 * @param memoryBytes memtables, which are not compressed and keep overwritten rows
 * @param inUseBytes an estimate of what a full compaction would leave
 * @param removedBytes how much of the files may be history that this process has compacted
 * @param inheritedBytes how much of them may be history that a former process has compacted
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
