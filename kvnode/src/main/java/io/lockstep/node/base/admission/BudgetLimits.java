package io.lockstep.node.base.admission;

import java.time.Duration;

/**
 * The bounds of a budget and its queue. Weights have the budget's own unit, such as calls or bytes.
 *
 * @param capacity the total weight that may be held
 * @param maxWaiting how many calls may wait
 * @param maxWaitingWeight their total weight, for calls that take memory while they wait
 * @param maxWait how long a call waits at most, however late its deadline is
 */
public record BudgetLimits(long capacity, int maxWaiting, long maxWaitingWeight, Duration maxWait) {
    private static final long ANY_WEIGHT = Long.MAX_VALUE / 4;

    public BudgetLimits(long capacity, int maxWaiting, Duration maxWait) {
        this(capacity, maxWaiting, maxWaiting == 0 ? 0 : ANY_WEIGHT, maxWait);
    }

    /** Returns the limits of a budget for which nobody waits. */
    public static BudgetLimits withoutQueue(long capacity) {
        return new BudgetLimits(capacity, 0, Duration.ZERO);
    }

    /** Returns how much of {@link #maxWaitingWeight} a waiting call takes. The minimum enforces {@link #maxWaiting}. */
    long queueSpace(long weight) {
        return Math.max(weight, maxWaitingWeight / (maxWaiting + 1L) + 1);
    }
}
