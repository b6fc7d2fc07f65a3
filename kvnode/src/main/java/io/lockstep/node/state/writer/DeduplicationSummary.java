package io.lockstep.node.state.writer;

/**
 * The state of the deduplication table at one moment.
 *
 * @param position how many batches the cluster has executed
 * @param oldest the position of the oldest row; {@link Long#MAX_VALUE} if there is none
 * @param evicted how many writers were ever evicted before their expiry, because the table was full
 */
public record DeduplicationSummary(long position, long oldest, int writers, long evicted) {}
