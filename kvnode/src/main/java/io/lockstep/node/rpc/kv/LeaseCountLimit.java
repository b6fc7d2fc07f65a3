package io.lockstep.node.rpc.kv;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps leaked leases from exhausting the heap of all members. A lease has no owner, so nobody knows who holds most. But near
 * the limit, this member counts who asks for more, and grants each client only as many as it leaves free. A client is a user
 * or, without auth, a host. All event loops call it; a race admits only a few more.
 */
final class LeaseCountLimit {
    /** Grants are counted in the last such part of the limit. */
    private static final int RESERVE_SHARE = 16;

    /** With more clients, the counting restarts. */
    private static final int MAX_CLIENTS = 20_000;

    private final long maxLeases;
    private final Map<String, Integer> grants = new ConcurrentHashMap<>();

    LeaseCountLimit(long maxLeases) {
        this.maxLeases = maxLeases;
    }

    /** @throws KvException.Rejected if the caller may not add a lease to those that exist */
    void admit(long leases, RpcCall call) {
        long free = maxLeases - leases;
        boolean ample = free > maxLeases / RESERVE_SHARE;
        if (ample ? !grants.isEmpty() : grants.size() > MAX_CLIENTS) {
            grants.clear();
        }
        if (ample) {
            return;
        }
        String user = call.clientId().user();
        String client = user.isEmpty() ? call.caller() : "user " + user;
        if (grants.getOrDefault(client, 0) >= free) {
            throw new KvException.Rejected(
                    KvError.TOO_MANY_LEASES,
                    "there are " + leases + ", and this member's heap holds " + maxLeases
                            + "; revoke unused ones, or raise -Xmx on all members");
        }
        grants.merge(client, 1, Integer::sum);
    }
}
