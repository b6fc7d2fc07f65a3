/**
 * Admits, counts and limits the calls of clients before a service sees them, and ends streams and answers that would
 * wait forever. Any thread may call; one event loop ticks. Called by the transports, {@code rpc.port} and
 * {@code rpc.http}, and by reads.
 */
@NullMarked
package io.lockstep.node.rpc.intake;

import org.jspecify.annotations.NullMarked;
