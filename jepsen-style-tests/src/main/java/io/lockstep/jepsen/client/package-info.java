/**
 * The clients of the fault tests: plain gRPC stubs, the Java client and jetcd. Each is pinned to one node, has a
 * deadline for each call, and classifies every error as failed or unknown. A client belongs to one thread, except in
 * {@link io.lockstep.jepsen.client.EventLogReconstructor}.
 */
@NullMarked
package io.lockstep.jepsen.client;

import org.jspecify.annotations.NullMarked;
