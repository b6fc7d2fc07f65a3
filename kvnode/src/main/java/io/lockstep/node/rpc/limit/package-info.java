/**
 * The limits and queues through which services share threads, memory and disk space among calls. It owns the read pool and the
 * thread that writes large responses to files. Any thread may call.
 */
@NullMarked
package io.lockstep.node.rpc.limit;

import org.jspecify.annotations.NullMarked;
