package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseListener;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.proto.log.ExpireLease;
import io.lockstep.proto.log.RenewLeases;
import io.lockstep.proto.log.RenewedLeases;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands that grant, renew, revoke and expire leases.
 *
 * <p>The leader decides when a lease expires, and proposes an expiry command. That command is rejected if the lease was
 * renewed or a new leader was elected in the meantime. This check prevents a leader that was stalled for a long time
 * from expiring leases that were kept alive through other members (etcd #15247).
 */
@ApplyThread
final class LeaseCommands {
    private final LeaseTable table;
    private final MvccWriter writer;
    private final LeaseListener listener;
    private final OperationCounters operations;

    /** The lease of the current command's put. Its TTL starts only if the command is committed. */
    private @Nullable Lease ofPut;

    LeaseCommands(LeaseTable table, MvccWriter writer, LeaseListener listener, OperationCounters operations) {
        this.table = table;
        this.writer = writer;
        this.listener = listener;
        this.operations = operations;
    }

    LeaseGrantResponse grant(LeaseGrantRequest request) {
        Lease lease = table.grant(request.getID(), request.getTTL());
        listener.begins(lease);
        return LeaseGrantResponse.newBuilder()
                .setID(lease.id())
                .setTTL(lease.ttlSeconds())
                .build();
    }

    /**
     * Runs a put under a lease whose TTL starts now, so that the key never expires early. The lease is renewed if it
     * exists with this TTL. If its id was granted with another TTL, the next id is used.
     */
    Message withLease(LeaseGrantRequest wanted, LongFunction<Message> put) {
        long id = wanted.getID();
        while (table.reader()
                .find(id)
                .filter(other -> other.ttlSeconds() != wanted.getTTL())
                .isPresent()) {
            id++;
        }
        Lease renewed = table.renew(id);
        ofPut = renewed == null ? table.grant(id, wanted.getTTL()) : renewed;
        return put.apply(id);
    }

    void commitCommand() {
        if (ofPut != null) {
            listener.begins(ofPut);
            ofPut = null;
        }
    }

    void rollBackCommand() {
        ofPut = null;
    }

    LeaseRevokeResponse revoke(LeaseRevokeRequest request) {
        if (!table.has(request.getID())) {
            throw new KvException.Rejected(KvError.LEASE_NOT_FOUND);
        }
        end(request.getID());
        return LeaseRevokeResponse.getDefaultInstance();
    }

    RenewedLeases renew(RenewLeases request) {
        RenewedLeases.Builder renewed = RenewedLeases.newBuilder();
        for (long id : request.getLeasesList()) {
            Lease lease = table.renew(id);
            if (lease != null) {
                listener.begins(lease);
            }
            renewed.addTtls(lease == null ? 0 : lease.ttlSeconds());
        }
        return renewed.build();
    }

    LeaseRevokeResponse expire(ExpireLease request, long term) {
        boolean unchanged = table.reader()
                .find(request.getLease())
                .filter(lease -> lease.grant() == request.getGrant() && lease.renewals() == request.getRenewals())
                .isPresent();
        if (!unchanged || term != request.getTerm()) {
            throw new KvException.Rejected(KvError.LEASE_NOT_FOUND);
        }
        end(request.getLease());
        return LeaseRevokeResponse.getDefaultInstance();
    }

    /** Deletes the lease and its keys. The keys are deleted in key order, in one revision. */
    private void end(long id) {
        boolean isBounded = !table.exceedsLimits(id);
        if (!isBounded || writer.deletesInBulk(table.keyCount(id))) {
            writer.removeMany(keys -> operations.leaseEnded(table.detachMany(id, keys)), isBounded);
        } else {
            List<ByteString> keys = table.reader().keys(id);
            keys.forEach(key -> writer.remove(key, writer.newest(key)));
            table.detachAll(id, keys);
            operations.leaseEnded(keys.size());
        }
        table.remove(id);
        listener.ended(id);
    }
}
