/**
 * Puts keys at a fixed rate, and measures whether and when each event reaches its watchers. The caller's thread sends
 * the puts, and the event loops of {@link io.lockstep.bench.load.GrpcConnections} read the streams. Used by {@code kv bench
 * watch}.
 */
@NullMarked
package io.lockstep.bench.watch;

import org.jspecify.annotations.NullMarked;
