/**
 * Leases that are kept alive, and the places that they hold in locks, elections and barriers. The event loop runs each step.
 */
@NullMarked
package io.lockstep.client.internal.lock;

import org.jspecify.annotations.NullMarked;
