/**
 * The client port: listens with or without TLS, detects HTTP/2 or HTTP/1 by a connection's first bytes, and hands the connection to its
 * entrance. {@link io.lockstep.node.rpc.port.ClientServicesFactory} builds the services. Runs on each connection's event loop.
 * The node starts and closes it.
 */
@NullMarked
package io.lockstep.node.rpc.port;

import org.jspecify.annotations.NullMarked;
