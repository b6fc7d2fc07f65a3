package io.lockstep.node.state.lease;

/**
 * A lease in the replicated table.
 *
 * @param id the lease id, which is never 0 but may be negative
 * @param ttlSeconds the minimum time that the lease lives after its grant and after each renewal
 * @param grant the sequence number of the grant, which distinguishes two leases with the same id
 * @param renewals how often the lease was renewed
 */
public record Lease(long id, long ttlSeconds, long grant, long renewals) {}
