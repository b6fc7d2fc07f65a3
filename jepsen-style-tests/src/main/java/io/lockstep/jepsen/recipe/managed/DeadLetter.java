package io.lockstep.jepsen.recipe.managed;

/**
 * An item that was in the dead letter queue at the end of the run.
 *
 * @param attempts the number of attempts that the item reports
 */
record DeadLetter(String value, int attempts) {}
