package io.lockstep.jepsen.nemesis;

import io.lockstep.jepsen.check.Intervals.Interval;

/**
 * The longest time in which a member acknowledged no write, although nothing was wrong with it.
 *
 * @param afterCorrection whether the time began with the end of the fault; otherwise it was during the fault
 */
public record WritePause(FaultKind kind, int node, Interval interval, boolean afterCorrection) {}
