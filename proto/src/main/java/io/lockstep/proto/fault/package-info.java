/**
 * The cut and slow links of a cluster on one machine, as embedded clusters, {@code kv cut} and the nodes of {@code kv
 * up} share them. It has no mutable state, so any thread may call it.
 */
@NullMarked
package io.lockstep.proto.fault;

import org.jspecify.annotations.NullMarked;
