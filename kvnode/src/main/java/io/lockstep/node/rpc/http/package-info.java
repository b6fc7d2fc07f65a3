/**
 * The entrance for JSON and the pages. An {@link HttpLink} carries requests over HTTP/1, HTTP/2 or a WebSocket, and the
 * {@link RequestRouter} turns each into a call or passes it to a page. Runs on each connection's event loop, and moves the work on
 * JSON to the read pool. Called by {@code rpc.port} and {@code rpc.grpc}.
 */
@NullMarked
package io.lockstep.node.rpc.http;

import org.jspecify.annotations.NullMarked;
