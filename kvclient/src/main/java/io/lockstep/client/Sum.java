package io.lockstep.client;

/**
 * The result of an addition with bounds.
 *
 * @param added false if the sum would have been out of bounds, so that nothing has changed
 * @param value the key's number after the call
 */
public record Sum(boolean added, long value) {}
