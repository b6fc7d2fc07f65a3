package io.lockstep.node.apply;

/**
 * How much disk and memory the state takes.
 *
 * @param totalBytes live tables and memtables; the quota limits these
 * @param inUseBytes an estimate of what a full compaction would leave
 * @param removedBytes how much of the total may be compacted history at most
 */
public record StateSizes(long totalBytes, long inUseBytes, long removedBytes) {}
