/** How a keyspace and its recipes reach the cluster: the interface {@code Port}, and its prefix. Any thread may call. */
@NullMarked
package io.lockstep.client.internal.port;

import org.jspecify.annotations.NullMarked;
