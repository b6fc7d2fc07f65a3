/**
 * The rules by which a client numbers its writes, so that the cluster can deduplicate them, and gathers them into
 * batches. They have no threads, clock or I/O: the client's batch sender drives them under its lock, and so does the
 * simulation.
 */
@NullMarked
package io.lockstep.client.internal.batch;

import org.jspecify.annotations.NullMarked;
