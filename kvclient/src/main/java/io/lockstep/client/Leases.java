package io.lockstep.client;

import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.LeaseCalls;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of etcd's lease service, for tools that manage leases by their ids. Applications use
 * {@link Keyspace#openLease}, which keeps a lease alive. Thread safe; nothing blocks.
 */
public final class Leases {
    private final RpcCaller caller;
    private final LeaseCalls calls;

    Leases(RpcCaller caller) {
        this.caller = caller;
        this.calls = new LeaseCalls(caller);
    }

    /**
     * Grants a lease, without keeping it alive.
     *
     * @param ttlSeconds how long the lease lives without a renewal; the cluster raises this to its minimum
     * @param id the id of the lease, or 0 to let the cluster choose
     */
    public CompletableFuture<LeaseGrantResponse> grant(long ttlSeconds, long id) {
        return caller.forUser(calls.grant(ttlSeconds, id));
    }

    /** Ends the lease and deletes its keys, all in one revision. */
    public CompletableFuture<LeaseRevokeResponse> revoke(long id) {
        return caller.forUser(calls.revoke(id));
    }

    /**
     * Asks how long a lease has left. The TTL is -1 if the lease does not exist.
     *
     * @param keys whether to list its keys too
     */
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id, boolean keys) {
        return caller.forUser(calls.timeToLive(id, keys));
    }

    /** Lists all leases in the order in which they expire. */
    public CompletableFuture<LeaseLeasesResponse> list() {
        return caller.forUser(calls.list());
    }

    /** Renews a lease once. The TTL is 0 if the lease does not exist. It is safe to repeat this after a failure. */
    public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long id) {
        return caller.forUser(calls.keepAliveOnce(id));
    }
}
