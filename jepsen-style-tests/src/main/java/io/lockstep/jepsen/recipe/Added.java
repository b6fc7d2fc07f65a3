package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.history.Outcome;

/**
 * An item that was added to a queue, or may have been. Times are of the harness's monotonic clock.
 *
 * @param value that no other item has
 */
public record Added(String value, long sentNanos, long answeredNanos, Outcome outcome) {
    public boolean isAnswered() {
        return outcome == Outcome.OK;
    }
}
