/**
 * The services for keys, watches and leases, the checks of their requests, and the read and write paths that all
 * services use ({@link io.lockstep.node.rpc.kv.ReadExecutor}, {@link io.lockstep.node.rpc.kv.AckLevelWriter}). Runs on
 * the client port's event loops; larger reads run on the read pool. Called by the transports, {@code rpc.lock} and
 * {@code rpc.admin}.
 */
@NullMarked
package io.lockstep.node.rpc.kv;

import org.jspecify.annotations.NullMarked;
