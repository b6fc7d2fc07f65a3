/**
 * The lock and election services, built on keys, leases and watches by etcd's recipe. A call starts on its event loop,
 * and continues on the thread that completes each read, write or watch. Called by the transports.
 */
@NullMarked
package io.lockstep.node.rpc.lock;

import org.jspecify.annotations.NullMarked;
