package io.lockstep.node.rpc.kv;

import io.lockstep.api.Ack;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.Leases;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.proto.batch.Batches;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.Write;

/** Checks the request of a write, and returns its command. Plain calls and batches both use it. */
public final class WriteCommands {
    private final RequestChecks checks;
    private final Leases leases;
    private final Authorization authorization;
    private final TtlLeases ttlLeases = new TtlLeases(LeaseService::anyId);

    public WriteCommands(RequestChecks checks, Leases leases, Authorization authorization) {
        this.checks = checks;
        this.leases = leases;
        this.authorization = authorization;
    }

    /** @throws KvException.Rejected if the request is invalid by itself */
    public Command.Builder of(Write write, RpcCall call) {
        return switch (write.getRequestCase()) {
            case PUT -> put(write.getPut(), call);
            case DELETE_RANGE -> {
                checks.deleteRange(write.getDeleteRange());
                checks.size(write.getDeleteRange());
                yield Command.newBuilder().setDeleteRange(write.getDeleteRange());
            }
            case TXN -> {
                checks.txn(write.getTxn());
                checks.size(write.getTxn());
                yield Command.newBuilder().setTxn(write.getTxn());
            }
            case ADD -> add(write.getAdd());
            case LEASE_GRANT ->
                Command.newBuilder().setLeaseGrant(LeaseService.completed(write.getLeaseGrant(), leases));
            case LEASE_REVOKE -> Command.newBuilder().setLeaseRevoke(write.getLeaseRevoke());
            case REQUEST_NOT_SET ->
                throw new KvException.Rejected(
                        KvError.BATCH_INVALID,
                        "the write has none of put, delete_range, txn, add, lease_grant and lease_revoke");
        };
    }

    /** Returns when to acknowledge a numbered write. It always waits for its outcome. */
    public Ack ack(Write write, RpcCall call) {
        if (Batches.ack(write) == Ack.ACK_ACCEPTED) {
            throw new KvException.Rejected(
                    KvError.BATCH_INVALID, "ACK_ACCEPTED does not wait for the outcome: use ACK_QUORUM");
        }
        return checks.ack(Batches.ack(write), true, call.dial());
    }

    RequestChecks checks() {
        return checks;
    }

    Command.Builder put(PutRequest put, RpcCall call) {
        checks.put(put);
        checks.size(put);
        Command.Builder command = Command.newBuilder().setPut(put);
        if (put.getTtl() == 0) {
            return command;
        }
        long ttl = Math.max(put.getTtl(), leases.minTtlSeconds());
        long id = authorization
                .user(call)
                .map(user -> ttlLeases.idFor(user, ttl, put.getSerializedSize(), System.nanoTime()))
                .orElseGet(LeaseService::anyId);
        return command.setTtlLease(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl));
    }

    Command.Builder add(AddRequest add) {
        RequestChecks.keyGiven(add.getKey());
        if (add.hasMin() && add.hasMax() && add.getMin() > add.getMax()) {
            throw new KvException.Rejected(KvError.BOUNDS_CROSSED, add.getMin() + " is above " + add.getMax());
        }
        checks.size(add);
        return Command.newBuilder().setAdd(add);
    }
}
