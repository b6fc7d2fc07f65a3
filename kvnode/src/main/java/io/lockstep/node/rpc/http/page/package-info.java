/**
 * The pages of the client port: health checks, the version, metrics and the log level. Starts on the connection's event loop, and
 * moves metrics to the read pool. Called by {@code rpc.http}.
 */
@NullMarked
package io.lockstep.node.rpc.http.page;

import org.jspecify.annotations.NullMarked;
