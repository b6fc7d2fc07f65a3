package io.lockstep.node.apply;

/**
 * How much disk and memory the state takes.
 *
 * @param totalBytes live tables and memtables; the quota limits these
 * @param inUseBytes an estimate of what a full compaction would leave
 * @param removedBytes how much of the total may be compacted history at most
 * @param doubtfulBytes how much more of the total only a rewrite can judge: memtables, which are not compressed and keep
 *     overwritten rows, and the files of a former process
 */
public record StateSizes(long totalBytes, long inUseBytes, long removedBytes, long doubtfulBytes) {
    /** Returns how much a rewrite may free at most. */
    public long freeableBytes() {
        return removedBytes + doubtfulBytes;
    }
}
