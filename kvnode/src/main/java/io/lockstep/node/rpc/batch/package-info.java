/**
 * Serves numbered writes: tickets, batches, and plain calls that have a request id. Handlers run on the event loops; the
 * responses to repeated batches are rebuilt on the read pool. Only {@code rpc.port} builds the service.
 */
@NullMarked
package io.lockstep.node.rpc.batch;

import org.jspecify.annotations.NullMarked;
