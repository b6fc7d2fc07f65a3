/**
 * Thousands of clients that act at the same moment, each on its own connection. All clients of a {@code Crowd} belong
 * to its one event loop, so they need no locks. The command's thread starts their work, injects faults and waits.
 */
@NullMarked
package io.lockstep.bench.crowd;

import org.jspecify.annotations.NullMarked;
