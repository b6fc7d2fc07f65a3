/**
 * The keys of a work queue, how an item is taken and finished, and the worker. The event loop runs the steps of
 * each call; a worker has threads of its own for the user's handler.
 */
@NullMarked
package io.lockstep.client.internal.queue;

import org.jspecify.annotations.NullMarked;
