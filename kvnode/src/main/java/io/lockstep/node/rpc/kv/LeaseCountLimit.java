package io.lockstep.node.rpc.kv;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.admission.ResidentTable;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps leaked leases from exhausting the heap of any member. A lease has no owner, so nobody knows who holds most. But near
 * the limit, this member counts who asks for more, and grants each client only as many as it leaves free. A client is a user
 * or, without auth, a host. All event loops call it; a race admits only a few more.
 */
final class LeaseCountLimit {
    /** Grants are counted in the last such part of the limit. */
    private static final int RESERVE_SHARE = 16;

    /** With more clients, the counting restarts. */
    private static final int MAX_CLIENTS = 20_000;

    private final Supplier<MemberHeaps> heaps;
    private final LongSupplier inFlight;
    private final Map<String, Integer> grants = new ConcurrentHashMap<>();

    LeaseCountLimit(Supplier<MemberHeaps> heaps, LongSupplier inFlight) {
        this.heaps = heaps;
        this.inFlight = inFlight;
    }

    /** Returns how many leases a command adds at most. The puts of a batch may share theirs. */
    static long grantsOf(CommandOrBuilder command) {
        if (!command.hasBatch()) {
            return command.hasLeaseGrant() || command.hasTtlLease() ? 1 : 0;
        }
        Set<Long> ids = new HashSet<>();
        for (BatchedWrite write : command.getBatch().getWritesList()) {
            Command each = write.getCommand();
            if (grantsOf(each) > 0) {
                ids.add((each.hasTtlLease() ? each.getTtlLease() : each.getLeaseGrant()).getID());
            }
        }
        return ids.size();
    }

    /** @throws KvException.Rejected if the caller may not add a lease to those that exist */
    void admit(long existing, RpcCall call) {
        MemberHeaps.Heap smallest = heaps.get().smallest(ResidentTable.LEASES, existing);
        long maxLeases = ResidentTable.LEASES.capacity(smallest.bytes());
        long leases = existing + inFlight.getAsLong();
        long free = maxLeases - leases;
        boolean ample = free > maxLeases / RESERVE_SHARE;
        if (ample ? !grants.isEmpty() : grants.size() > MAX_CLIENTS) {
            grants.clear();
        }
        if (ample) {
            return;
        }
        String user = call.clientId().user();
        String client = user.isEmpty() ? call.caller().name() : "user " + user;
        if (grants.getOrDefault(client, 0) >= free) {
            throw new KvException.Rejected(
                    KvError.TOO_MANY_LEASES,
                    "there are " + leases + ", and " + smallest.describe() + " holds " + maxLeases
                            + "; revoke unused ones, or " + smallest.advice());
        }
        grants.merge(client, 1, Integer::sum);
    }
}
