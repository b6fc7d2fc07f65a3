package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.history.Outcome;

/**
 * An attempt to add an item to a queue, or another call with a unique name. Times are {@link System#nanoTime}.
 *
 * @param value the item's unique value
 */
public record EnqueueAttempt(String value, long sentNanos, long answeredNanos, Outcome outcome) {
    public boolean isAnswered() {
        return outcome == Outcome.OK;
    }
}
