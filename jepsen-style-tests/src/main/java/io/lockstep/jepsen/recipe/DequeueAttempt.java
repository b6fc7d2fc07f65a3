package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.ChartInterval;
import java.util.Locale;

/**
 * An attempt to take an item from a queue. Times are {@link System#nanoTime}.
 *
 * @param value the item's value; empty if the call failed, in which case it may still have taken some item
 * @param taker a unique name for this call
 * @param answeredNanos when the call returned
 * @param heldNanos the last time at which the taker was sure, by its own clock, that it had the item
 * @param goneNanos when the item had certainly been finished or released
 * @param lost whether the taker's lease had certainly ended before it tried to finish the item
 * @param finished the outcome of finishing the item; also {@code REFUSED} if the taker never tried
 */
record DequeueAttempt(
        String value,
        String taker,
        long sentNanos,
        long answeredNanos,
        long heldNanos,
        long goneNanos,
        boolean lost,
        FencedWriteOutcome finished) {
    boolean hasItem() {
        return !value.isEmpty();
    }

    ChartInterval picture() {
        return new ChartInterval(taker, value, answeredNanos, heldNanos);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s, who took %s and had it for %.3f s (end: %s)",
                taker,
                value,
                (heldNanos - answeredNanos) / 1e9,
                finished);
    }
}
