/**
 * Serves the client port's connections and streams that speak plain HTTP or WebSocket, and limits their time and
 * memory. Runs on each connection's event loop. Called by {@code rpc.port}.
 */
@NullMarked
package io.lockstep.node.rpc.http;

import org.jspecify.annotations.NullMarked;
