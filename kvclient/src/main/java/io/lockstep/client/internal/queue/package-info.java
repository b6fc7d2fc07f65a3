/**
 * The work queue: its keys, how an item is claimed and finished, and the worker. The event loop runs the steps of each
 * call; a worker has its own threads for the user's handler.
 */
@NullMarked
package io.lockstep.client.internal.queue;

import org.jspecify.annotations.NullMarked;
