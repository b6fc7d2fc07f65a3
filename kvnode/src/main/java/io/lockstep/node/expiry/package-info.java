/**
 * Renews and expires leases. {@link io.lockstep.node.expiry.LeaseClock} knows when each lease was last renewed,
 * {@link io.lockstep.node.expiry.Expiry} expires leases on the leader, and {@link io.lockstep.node.expiry.Renewals}
 * packs keep-alives into commands. Any thread may call.
 */
@NullMarked
package io.lockstep.node.expiry;

import org.jspecify.annotations.NullMarked;
