package io.lockstep.jepsen.recipe.managed;

/**
 * An item that was among the dead letters in the end.
 *
 * @param attempts how often it says it was tried
 */
record DeadLetter(String value, int attempts) {}
