package io.lockstep.node.state.apply;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.PreviousValues;
import io.lockstep.node.state.mvcc.TxnPlan;
import io.lockstep.node.state.mvcc.WriteTxnRangeReader;
import org.jspecify.annotations.Nullable;

/**
 * Executes one transaction, in the same order of steps as etcd:
 *
 * <ol>
 *   <li>The comparisons select a branch of the transaction, and of each nested transaction. The other branches are
 *       ignored.
 *   <li>The puts and range reads in the selected branches are validated, in their order.
 *   <li>The operations are executed, and each sees the changes of the earlier ones.
 * </ol>
 *
 * <p>With nesting, a transaction may have 390,000 operations. To save memory, responses with the same revision share
 * one header object.
 */
@ApplyThread
final class TxnExecutor {
    private final MvccWriter writer;
    private final KeyCommands keys;
    private final WriteTxnRangeReader rangeReader;

    /** Null if another member answers. */
    private final @Nullable PreviousValues previous;

    private ResponseHeader header = ResponseHeader.getDefaultInstance();

    TxnExecutor(
            MvccWriter writer, KeyCommands keys, WriteTxnRangeReader rangeReader, @Nullable PreviousValues previous) {
        this.writer = writer;
        this.keys = keys;
        this.rangeReader = rangeReader;
        this.previous = previous;
    }

    /** The response lacks some ranges if the transaction has read too much: see {@link WriteTxnRangeReader#shortage}. */
    TxnResponse execute(TxnPlan plan) {
        plan.validate(writer.revisions(), keys::check);
        return run(plan).build();
    }

    private TxnResponse.Builder run(TxnPlan plan) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(plan.succeeded());
        int nestedPlan = 0;
        for (RequestOp op : plan.ops()) {
            if (op.hasRequestTxn()) {
                TxnResponse.Builder nested = run(plan.nested().get(nestedPlan++));
                // As in etcd, the header of a nested transaction is empty.
                nested.setHeader(ResponseHeader.getDefaultInstance());
                response.addResponses(ResponseOp.newBuilder().setResponseTxn(nested));
            } else if (previous == null && op.hasRequestPut()) {
                keys.checkedPut(op.getRequestPut(), null);
            } else if (previous != null || !op.hasRequestRange()) {
                // A checked range can't fail, so only the member that answers the client has to read it.
                response.addResponses(step(op));
            }
        }
        return response;
    }

    private ResponseOp.Builder step(RequestOp op) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> {
                RangeResponse.Builder read = rangeReader.read(op.getRequestRange());
                if (read != null) {
                    response.setResponseRange(read);
                }
            }
            case REQUEST_PUT ->
                response.setResponsePut(
                        keys.checkedPut(op.getRequestPut(), previous).setHeader(revisionHeader()));
            case REQUEST_DELETE_RANGE ->
                response.setResponseDeleteRange(keys.deleteRange(op.getRequestDeleteRange(), false, previous)
                        .setHeader(revisionHeader()));
            case REQUEST_TXN, REQUEST_NOT_SET -> throw new KvException.Rejected(KvError.KEY_NOT_FOUND);
        }
        return response;
    }

    private ResponseHeader revisionHeader() {
        long revision = writer.revisionsWithin().current();
        if (header.getRevision() != revision) {
            header = ResponseHeader.newBuilder().setRevision(revision).build();
        }
        return header;
    }
}
