package io.lockstep.examples;

/**
 * The staleness bounds that a series of reads reported.
 *
 * @param reads the number of reads
 * @param unproven the number of reads that reported no bound
 * @param medianMillis the median of the bounds; 0 if there are none
 * @param highestMillis the largest bound
 */
public record StalenessSummary(long reads, long unproven, long medianMillis, long highestMillis) {}
