package io.lockstep.jepsen.recipe.managed;

import io.lockstep.jepsen.recipe.Fenced;

/**
 * One run of a worker's handler.
 *
 * @param value of the item
 * @param number which attempt the item said it was, from 1
 * @param name that no other run has
 * @param finished the outcome of finishing the item, which leaves the name in the log; {@code REFUSED} also if it never tried
 */
record Attempt(String value, int number, String name, Fenced finished) {}
