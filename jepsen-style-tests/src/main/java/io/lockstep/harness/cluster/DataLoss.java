package io.lockstep.harness.cluster;

/**
 * A fault that may lose acknowledged writes: a restore, a promotion or a wipe.
 *
 * @param nanos a {@link System#nanoTime} at which the old leading site was dead, and the next one did not serve yet
 * @param wiped whether the next one started empty, and so knows none of the earlier revisions
 */
public record DataLoss(long nanos, boolean wiped) {}
