package io.lockstep.harness.cluster;

/**
 * An order to forget what was before a revision; whether it was followed is another question.
 *
 * @param sentNanos the harness' clock before it was sent
 */
public record Compaction(long revision, long sentNanos) {}
