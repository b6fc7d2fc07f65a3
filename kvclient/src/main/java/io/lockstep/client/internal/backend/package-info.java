/**
 * The interface through which a keyspace and its recipes reach the cluster, and the prefix that it adds to keys. Any
 * thread may call it.
 */
@NullMarked
package io.lockstep.client.internal.backend;

import org.jspecify.annotations.NullMarked;
