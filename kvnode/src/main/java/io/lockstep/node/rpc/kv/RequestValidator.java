package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.lockstep.api.Ack;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import io.lockstep.node.state.mvcc.ReadOnlyTxn;
import io.lockstep.proto.range.RangeChunkingRules;

/**
 * Rejects requests that are invalid by themselves. The checks run in etcd's order, so that a request with several
 * errors gets the same response as from etcd. The checks don't look at any state.
 */
public final class RequestValidator {
    /** The deepest nesting of transactions. {@code state.apply.LogEntryDecoder} must be able to parse that depth from the log. */
    private static final int MAX_NESTED_TXNS = 100;

    private final RpcLimits limits;

    public RequestValidator(RpcLimits limits) {
        this.limits = limits;
    }

    void range(RangeRequest request) {
        keyGiven(request.getKey());
        refuseIf(request.getMinRevision() < 0, KvError.MIN_REVISION_NEGATIVE);
        refuseIf(
                request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED,
                KvError.INVALID_SORT_OPTION);
    }

    /**
     * Checks a RangeStream, which must be in key order. etcd also accepts a sort target without an order, and then
     * sorts each chunk by itself.
     */
    void rangeStream(RangeRequest request) {
        range(request);
        refuseIf(!RangeChunkingRules.isInKeyOrder(request), KvError.STREAM_SORTED);
        refuseIf(RangeChunkingRules.filtersRevisions(request), KvError.STREAM_FILTERED);
    }

    void put(PutRequest request) {
        keyGiven(request.getKey());
        refuseIf(request.getIgnoreValue() && !request.getValue().isEmpty(), KvError.VALUE_PROVIDED);
        refuseIf(request.getIgnoreLease() && request.getLease() != 0, KvError.LEASE_PROVIDED);
        boolean hasLease = request.getLease() != 0 || request.getIgnoreLease();
        refuseIf(request.getTtl() < 0 || (request.getTtl() > 0 && hasLease), KvError.TTL_INVALID);
    }

    public void deleteRange(DeleteRangeRequest request) {
        keyGiven(request.getKey());
    }

    public void txn(TxnRequest request) {
        txnShape(request, limits.requests().maxTxnOps(), MAX_NESTED_TXNS);
        TxnDuplicateKeyCheck.check(request.getSuccessList());
        TxnDuplicateKeyCheck.check(request.getFailureList());
        refuseIf(request.getMinRevision() < 0, KvError.MIN_REVISION_NEGATIVE);
        boolean bounded = request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
        refuseIf(bounded && !ReadOnlyTxn.is(request), KvError.BOUND_ON_WRITE);
    }

    /** Checks the size of a write. Runs after the checks that are specific to its kind. */
    public void size(MessageLite request) {
        refuseIf(request.getSerializedSize() > limits.requests().maxBytes(), KvError.REQUEST_TOO_LARGE);
    }

    /**
     * Returns the level at which to acknowledge a write. ACK_ACCEPTED can't return a result. If a request that needs a
     * result asks for that level, it is rejected; if the level comes from the metadata, ACK_QUORUM is used instead.
     *
     * @param responses whether the caller needs a result of the write
     */
    public Ack ack(Ack asked, boolean responses, ConsistencyHeaders fromMetadata) {
        refuseIf(asked == Ack.UNRECOGNIZED, KvError.ACK_UNKNOWN);
        refuseIf(asked == Ack.ACK_ACCEPTED && responses, KvError.ACCEPTED_HAS_NO_ANSWER);
        Ack ack = asked != Ack.ACK_UNSET ? asked : fromMetadata.ack();
        if (ack == Ack.ACK_ACCEPTED && responses) {
            return Ack.ACK_QUORUM;
        }
        refuseIf(ack == Ack.ACK_ACCEPTED && fromMetadata.minRevision() > 0, KvError.ACCEPTED_IN_SESSION);
        return ack;
    }

    /**
     * Checks the size and the operations of a transaction. A nested transaction may have only as many operations as its
     * parent leaves unused.
     */
    private void txnShape(TxnRequest request, int maxOps, int maxNested) {
        refuseIf(maxNested < 0, KvError.TOO_MANY_OPS);
        int ops = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        refuseIf(ops > maxOps, KvError.TOO_MANY_OPS);
        for (Compare compare : request.getCompareList()) {
            keyGiven(compare.getKey());
        }
        for (RequestOp op : request.getSuccessList()) {
            step(op, maxOps - ops, maxNested);
        }
        for (RequestOp op : request.getFailureList()) {
            step(op, maxOps - ops, maxNested);
        }
    }

    private void step(RequestOp op, int maxNestedOps, int maxNested) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> {
                RangeRequest range = op.getRequestRange();
                range(range);
                refuseIf(range.hasMaxStalenessMillis() || range.getMinRevision() > 0, KvError.BOUND_IN_TXN);
            }
            case REQUEST_PUT -> {
                put(op.getRequestPut());
                refuseIf(op.getRequestPut().getTtl() != 0, KvError.TTL_IN_TXN);
            }
            case REQUEST_DELETE_RANGE -> deleteRange(op.getRequestDeleteRange());
            case REQUEST_TXN -> txnShape(op.getRequestTxn(), maxNestedOps, maxNested - 1);
            // etcd reports an empty operation with this unrelated error.
            case REQUEST_NOT_SET -> throw new KvException.Rejected(KvError.KEY_NOT_FOUND);
        }
    }

    public static void keyGiven(ByteString key) {
        refuseIf(key.isEmpty(), KvError.KEY_NOT_PROVIDED);
    }

    private static void refuseIf(boolean wrong, KvError error) {
        if (wrong) {
            throw new KvException.Rejected(error);
        }
    }
}
