/**
 * The security log, which records log-ins and denied calls at a bounded rate. Any thread may call it. The packages of
 * {@code rpc} that check callers report to it, and the client port's timer makes it log its counts.
 */
@NullMarked
package io.lockstep.node.rpc.audit;

import org.jspecify.annotations.NullMarked;
