/**
 * The rules by which a client numbers its writes and gathers them into batches. They have no threads, clock or I/O:
 * {@code call.Writer} drives them under its lock, and so does the simulation.
 */
@NullMarked
package io.lockstep.client.internal.batch;

import org.jspecify.annotations.NullMarked;
