/**
 * The conflicts of shared prefixes: reading and resolving them, following them, and merging them with a user's
 * function. Calls complete on the event loop. Each feed has a listener thread of its own, which runs the user's code.
 */
@NullMarked
package io.lockstep.client.internal.conflict;

import org.jspecify.annotations.NullMarked;
