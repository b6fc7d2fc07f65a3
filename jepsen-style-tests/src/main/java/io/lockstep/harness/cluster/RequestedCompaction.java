package io.lockstep.harness.cluster;

/**
 * A request to compact the history before a revision. The request may or may not have taken effect.
 *
 * @param sentNanos the {@link System#nanoTime} just before the request was sent
 */
public record RequestedCompaction(long revision, long sentNanos) {}
