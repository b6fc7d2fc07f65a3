package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.recipe.FencedWriteOutcome;

/**
 * One run of a worker's handler.
 *
 * @param value the item's value
 * @param number the attempt number that the item reported, from 1
 * @param name a unique name for this run
 * @param finished the outcome of finishing the item; also {@code REFUSED} if the handler never tried
 */
record HandlerAttempt(String value, int number, String name, FencedWriteOutcome finished) {}
