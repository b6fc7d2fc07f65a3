/**
 * Decides whether a caller may make a call, by the method's {@link io.lockstep.node.rpc.AccessRule}, and reports
 * log-ins and denials. Any thread may call, and no method blocks. Called in front of every handler, and by the services
 * when they read or write.
 */
@NullMarked
package io.lockstep.node.rpc.access;

import org.jspecify.annotations.NullMarked;
