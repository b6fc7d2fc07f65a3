package io.lockstep.node.rpc;

import io.lockstep.node.base.admission.ClientId;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Renews leases, and reports their remaining time by this node's clock. Any thread may call, and no method blocks. */
public interface LeaseRenewer {
    /** The lowest TTL. A grant with a shorter TTL is raised to it. */
    long minTtlSeconds();

    /** The number of leases that exist. */
    int leaseCount();

    /**
     * Renews a lease through the log.
     *
     * @return its TTL in seconds, 0 if there is no such lease; fails with a {@link
     *     io.lockstep.node.error.KvException}
     */
    CompletableFuture<Long> renew(long lease, ClientId client);

    /** Returns the time until the lease expires; empty if the lease does not exist. */
    OptionalLong remainingNanos(long lease);

    /** Sorts lease ids into the order in which they expire. */
    void sortByEnd(long[] leases);
}
