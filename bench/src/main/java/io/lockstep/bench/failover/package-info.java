/**
 * Faults of a member, and the loads that show how long they delay writes and the expiry of leases. A command's thread
 * causes the faults and waits; the writers have their own threads.
 */
@NullMarked
package io.lockstep.bench.failover;

import org.jspecify.annotations.NullMarked;
