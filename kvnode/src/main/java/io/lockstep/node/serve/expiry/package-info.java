/**
 * Renews and expires leases. The main classes are:
 *
 * <ul>
 *   <li>{@link io.lockstep.node.serve.expiry.LeaseClock} records when each lease was last renewed.
 *   <li>{@link io.lockstep.node.serve.expiry.LeaseExpirer} expires leases on the leader.
 *   <li>{@link io.lockstep.node.serve.expiry.KeepAliveBatcher} groups keep-alives into batches, each of which becomes
 *       one command.
 *   <li>{@link io.lockstep.node.serve.expiry.RenewalForwarder} sends those batches to the leader.
 * </ul>
 *
 * <p>Any thread may call these classes.
 */
@NullMarked
package io.lockstep.node.serve.expiry;

import org.jspecify.annotations.NullMarked;
