/**
 * Renews and expires leases. {@link io.lockstep.node.serve.expiry.LeaseClock} knows when each lease was last renewed,
 * {@link io.lockstep.node.serve.expiry.LeaseExpirer} expires leases on the leader, and {@link io.lockstep.node.serve.expiry.KeepAliveBatcher}
 * packs keep-alives into commands, which {@link io.lockstep.node.serve.expiry.RenewalForwarder} takes to the leader.
 * Any thread may call.
 */
@NullMarked
package io.lockstep.node.serve.expiry;

import org.jspecify.annotations.NullMarked;
