/**
 * A gRPC client directly on Netty's HTTP/2, for the load generator and the crowds. Each connection belongs to the event
 * loop of its socket, and only that thread may call it.
 */
@NullMarked
package io.lockstep.bench.http2;

import org.jspecify.annotations.NullMarked;
