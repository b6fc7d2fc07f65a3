package io.lockstep.proto.batch;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.api.Ack;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WriteError;
import io.lockstep.proto.write.WriteResult;
import org.jspecify.annotations.Nullable;

/** Converts between the messages of plain calls and the parts of a batch. */
public final class BatchMessages {
    /** The most writes in one batch. */
    public static final int MAX_WRITES = 1_000;

    private BatchMessages() {}

    /** Returns the request as a part of a batch, or null if batches have no such writes. */
    public static @Nullable Write write(Object request) {
        Write.Builder write = Write.newBuilder();
        if (request instanceof PutRequest put) {
            write.setPut(put);
        } else if (request instanceof DeleteRangeRequest delete) {
            write.setDeleteRange(delete);
        } else if (request instanceof TxnRequest txn) {
            write.setTxn(txn);
        } else if (request instanceof AddRequest add) {
            return (add.getTtl() == 0 ? write.setAdd(add) : write.setAddWithTtl(add)).build();
        } else if (request instanceof LeaseGrantRequest grant) {
            write.setLeaseGrant(grant);
        } else if (request instanceof LeaseRevokeRequest revoke) {
            write.setLeaseRevoke(revoke);
        } else {
            return null;
        }
        return write.build();
    }

    /** Returns when the write asks to be acknowledged. */
    public static Ack ack(Write write) {
        return switch (write.getRequestCase()) {
            case PUT -> write.getPut().getAck();
            case DELETE_RANGE -> write.getDeleteRange().getAck();
            case TXN -> write.getTxn().getAck();
            case ADD -> write.getAdd().getAck();
            case ADD_WITH_TTL -> write.getAddWithTtl().getAck();
            case LEASE_GRANT, LEASE_REVOKE, REQUEST_NOT_SET -> Ack.ACK_UNSET;
        };
    }

    /** Whether the write waits for more than a majority, and so must be alone in its batch. */
    public static boolean mustBeAlone(Write write) {
        Ack ack = ack(write);
        return ack != Ack.ACK_UNSET && ack != Ack.ACK_QUORUM;
    }

    /** Wraps the response to a write. */
    public static WriteResult.Builder result(Message response) {
        WriteResult.Builder result = WriteResult.newBuilder();
        if (response instanceof PutResponse put) {
            return result.setPut(put);
        } else if (response instanceof DeleteRangeResponse delete) {
            return result.setDeleteRange(delete);
        } else if (response instanceof TxnResponse txn) {
            return result.setTxn(txn);
        } else if (response instanceof AddResponse add) {
            return result.setAdd(add);
        } else if (response instanceof LeaseGrantResponse grant) {
            return result.setLeaseGrant(grant);
        }
        return result.setLeaseRevoke((LeaseRevokeResponse) response);
    }

    /** Returns the response that a plain call would have got, or null if the result is an error. */
    public static @Nullable Message response(WriteResult result, ResponseHeader ofBatch) {
        ResponseHeader header =
                ofBatch.toBuilder().setRevision(result.getRevision()).build();
        return switch (result.getResponseCase()) {
            case PUT -> result.getPut().toBuilder().setHeader(header).build();
            case DELETE_RANGE ->
                result.getDeleteRange().toBuilder().setHeader(header).build();
            case TXN -> result.getTxn().toBuilder().setHeader(header).build();
            case ADD -> result.getAdd().toBuilder().setHeader(header).build();
            case LEASE_GRANT ->
                result.getLeaseGrant().toBuilder().setHeader(header).build();
            case LEASE_REVOKE ->
                result.getLeaseRevoke().toBuilder().setHeader(header).build();
            case REJECTED, UNANSWERED, RESPONSE_NOT_SET -> null;
        };
    }

    /** Returns the error of a result that has no {@link #response}. */
    public static Status error(WriteResult result) {
        WriteError error = result.hasRejected() ? result.getRejected() : result.getUnanswered();
        return Status.fromCodeValue(error.getCode()).withDescription(error.getText());
    }
}
