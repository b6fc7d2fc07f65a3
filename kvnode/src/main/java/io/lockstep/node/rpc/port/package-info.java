/**
 * The client port: listens with or without TLS, detects gRPC or HTTP/1 by a connection's first bytes, and passes gRPC
 * calls to the services that {@link io.lockstep.node.rpc.port.ClientServicesFactory} builds. Runs on each connection's event loop.
 * The node starts and closes it.
 */
@NullMarked
package io.lockstep.node.rpc.port;

import org.jspecify.annotations.NullMarked;
