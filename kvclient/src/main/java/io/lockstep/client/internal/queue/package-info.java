/**
 * The keys of a work queue, and how an item is taken. The event loop runs each step.
 */
@NullMarked
package io.lockstep.client.internal.queue;

import org.jspecify.annotations.NullMarked;
