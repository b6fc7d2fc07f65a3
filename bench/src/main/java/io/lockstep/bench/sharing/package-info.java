/**
 * Measures two sites that share prefixes: the cost of a put, the lag, a first connection, and the recovery from a cut
 * link. The caller's thread runs each part, and the loads have their own threads. Used by {@code kv bench sharing}.
 */
@NullMarked
package io.lockstep.bench.sharing;

import org.jspecify.annotations.NullMarked;
