package io.lockstep.node.rpc.kv;

import io.lockstep.api.Ack;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.batch.CounterArithmetic;
import io.lockstep.proto.batch.TtlLeaseIds;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.Write;
import java.util.function.LongSupplier;

/** Checks the request of a write, and returns its command. Plain calls and batches both use it. */
public final class WriteCommandFactory {
    private final LeaseCountLimit leaseLimit;
    private final RequestValidator validator;
    private final NodeServices node;
    private final Authorization authorization;
    private final TtlLeaseAllocator ttlLeaseAllocator = new TtlLeaseAllocator(this::unusedTtlLeaseId);

    public WriteCommandFactory(
            RequestValidator validator, NodeServices node, Authorization authorization, LongSupplier grantsInFlight) {
        this.leaseLimit = new LeaseCountLimit(node.members()::heaps, grantsInFlight);
        this.validator = validator;
        this.node = node;
        this.authorization = authorization;
    }

    /** @throws KvException.Rejected if the request is invalid by itself */
    public Command.Builder of(Write write, RpcCall call) {
        Command.Builder command = commandOf(write, call);
        KeyLengthLimit.check(command);
        return command;
    }

    private Command.Builder commandOf(Write write, RpcCall call) {
        return switch (write.getRequestCase()) {
            case PUT -> put(write.getPut(), call);
            case DELETE_RANGE -> {
                validator.deleteRange(write.getDeleteRange());
                validator.size(write.getDeleteRange());
                yield Command.newBuilder().setDeleteRange(write.getDeleteRange());
            }
            case TXN -> {
                validator.txn(write.getTxn());
                validator.size(write.getTxn());
                yield Command.newBuilder().setTxn(write.getTxn());
            }
            case ADD -> add(write.getAdd(), call);
            case ADD_WITH_TTL -> add(write.getAddWithTtl(), call);
            case LEASE_GRANT -> grant(write.getLeaseGrant(), call);
            case LEASE_REVOKE -> revoke(write.getLeaseRevoke());
            case REQUEST_NOT_SET ->
                throw new KvException.Rejected(
                        KvError.BATCH_INVALID,
                        "the write has none of put, delete_range, txn, add, lease_grant and lease_revoke");
        };
    }

    /** Returns when to acknowledge a numbered write. It always waits for its outcome. */
    public Ack ack(Write write, RpcCall call) {
        if (BatchMessages.ack(write) == Ack.ACK_ACCEPTED) {
            throw new KvException.Rejected(
                    KvError.BATCH_INVALID, "ACK_ACCEPTED does not wait for the outcome: use ACK_QUORUM");
        }
        return validator.ack(BatchMessages.ack(write), true, call.consistency());
    }

    RequestValidator validator() {
        return validator;
    }

    Command.Builder put(PutRequest put, RpcCall call) {
        validator.put(put);
        validator.size(put);
        Command.Builder command = Command.newBuilder().setPut(put);
        return put.getTtl() == 0 ? command : command.setTtlLease(lease(put.getTtl(), put.getSerializedSize(), call));
    }

    /** Chooses an id if the client has not, and raises the TTL to this member's minimum. */
    Command.Builder grant(LeaseGrantRequest request, RpcCall call) {
        leaseLimit.admit(node.leases().leases(), call);
        return Command.newBuilder()
                .setLeaseGrant(request.toBuilder()
                        .setID(request.getID() == 0 ? LeaseService.anyId() : request.getID())
                        .setTTL(Math.max(request.getTTL(), node.minLeaseTtlSeconds())));
    }

    Command.Builder revoke(LeaseRevokeRequest request) {
        TtlLeaseAllocator.requireUnshared(request.getID());
        return Command.newBuilder().setLeaseRevoke(request);
    }

    /** A put would restart an old lease with the same id. The limit on leases keeps nearly all of these ids free. */
    private long unusedTtlLeaseId() {
        long id = TtlLeaseIds.random();
        while (node.leases().remainingNanos(id).isPresent()) {
            id = TtlLeaseIds.random();
        }
        return id;
    }

    private LeaseGrantRequest.Builder lease(long wantedSeconds, int bytes, RpcCall call) {
        leaseLimit.admit(node.leases().leases(), call);
        long ttl = Math.max(wantedSeconds, node.minLeaseTtlSeconds());
        long id = authorization
                .user(call)
                .map(user -> ttlLeaseAllocator.idFor(user, ttl, bytes, System.nanoTime()))
                .orElseGet(LeaseService::anyId);
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl);
    }

    Command.Builder add(AddRequest add, RpcCall call) {
        RequestValidator.keyGiven(add.getKey());
        if (add.hasMin() && add.hasMax() && add.getMin() > add.getMax()) {
            throw new KvException.Rejected(KvError.BOUNDS_CROSSED, add.getMin() + " is above " + add.getMax());
        }
        validator.size(add);
        // The apply thread can't make this check, because it must execute the logs of all releases alike.
        for (Share share : node.shareWaiters().shares()) {
            if (add.getKey().startsWith(share.getPrefix())) {
                throw new KvException.Rejected(KvError.SHARED_WRITE_REFUSED, CounterArithmetic.NOT_SHARED);
            }
        }
        Command.Builder command = Command.newBuilder().setAdd(add);
        if (add.getTtl() == 0) {
            return command;
        }
        if (add.getTtl() < 0) {
            throw new KvException.Rejected(KvError.TTL_INVALID);
        }
        long minTtl = node.minLeaseTtlSeconds();
        if (add.getTtl() < minTtl) {
            // A put's key may live longer than its TTL, but a longer window would silently lower a rate limit.
            throw new KvException.Rejected(
                    KvError.ADD_TTL_TOO_SHORT, "it is " + add.getTtl() + " s; use at least " + minTtl + " s");
        }
        return command.setTtlLease(lease(add.getTtl(), add.getSerializedSize(), call));
    }
}
