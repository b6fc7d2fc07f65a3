/**
 * The loads that show how long a fault delays writes and the expiry of leases. A command's thread
 * causes the faults and waits; the writers have their own threads.
 */
@NullMarked
package io.lockstep.bench.failover;

import org.jspecify.annotations.NullMarked;
