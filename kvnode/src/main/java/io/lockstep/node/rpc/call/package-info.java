/**
 * The life of a call, whichever protocol carries it: {@link Call} admits, handles, counts and ends it, and {@link ResponseWriter}
 * sends its responses. A call belongs to its connection's event loop. The entrances, {@code rpc.grpc} and {@code rpc.http},
 * implement {@link Exchange} and start the calls.
 */
@NullMarked
package io.lockstep.node.rpc.call;

import org.jspecify.annotations.NullMarked;
