package io.lockstep.node.state.mvcc;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.state.storage.RowReader;
import java.util.List;

/** Executes transactions that can't write. They run on a view and bypass the log. */
public final class ReadOnlyTxn {
    private ReadOnlyTxn() {}

    /** Returns whether both branches contain only ranges, including those of nested transactions. */
    public static boolean is(TxnRequest txn) {
        return onlyReads(txn.getSuccessList()) && onlyReads(txn.getFailureList());
    }

    private static boolean onlyReads(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            boolean reads = switch (op.getRequestCase()) {
                case REQUEST_RANGE, REQUEST_NOT_SET -> true;
                case REQUEST_PUT, REQUEST_DELETE_RANGE -> false;
                case REQUEST_TXN -> is(op.getRequestTxn());
            };
            if (!reads) {
                return false;
            }
        }
        return true;
    }

    static TxnPlan plan(TxnRequest txn, RowReader reader, RevisionBounds revisions) {
        if (!is(txn)) {
            throw new IllegalArgumentException("a transaction that may write cannot be executed on a view");
        }
        TxnPlan plan = TxnPlan.of(txn, new VersionedKeyReader(reader, revisions));
        plan.validate(revisions, put -> {});
        return plan;
    }

    static TxnResponse execute(TxnPlan plan, RangeExecutor ranges, ResponseMemoryBudget budget) {
        return run(plan, ranges, budget).build();
    }

    /** Executes a transaction and writes the rows of its ranges to the file. */
    static SpilledResponse write(TxnPlan plan, ResponseHeader header, RangeExecutor ranges, ResponseSpillFile file) {
        SpilledResponse response = new SpilledResponse(file)
                .add(TxnResponse.newBuilder()
                        .setHeader(header)
                        .setSucceeded(plan.succeeded())
                        .build());
        int nestedPlan = 0;
        for (RequestOp op : plan.ops()) {
            SpilledResponse opResponse = new SpilledResponse(file);
            if (op.hasRequestTxn()) {
                TxnPlan nested = plan.nested().get(nestedPlan++);
                opResponse.add(
                        ResponseOp.RESPONSE_TXN_FIELD_NUMBER,
                        write(nested, ResponseHeader.getDefaultInstance(), ranges, file));
            } else {
                opResponse.add(
                        ResponseOp.RESPONSE_RANGE_FIELD_NUMBER,
                        ranges.write(op.getRequestRange(), ranges.header(), file));
            }
            response.add(TxnResponse.RESPONSES_FIELD_NUMBER, opResponse);
        }
        return response;
    }

    private static TxnResponse.Builder run(TxnPlan plan, RangeExecutor ranges, ResponseMemoryBudget budget) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(plan.succeeded());
        int nestedPlan = 0;
        for (RequestOp op : plan.ops()) {
            ResponseOp.Builder step = response.addResponsesBuilder();
            if (op.hasRequestTxn()) {
                step.setResponseTxn(run(plan.nested().get(nestedPlan++), ranges, budget)
                        .setHeader(ResponseHeader.getDefaultInstance()));
            } else {
                step.setResponseRange(withHeader(ranges.execute(op.getRequestRange(), budget)));
            }
        }
        return response;
    }

    /** Converts the result of a range inside a transaction to a response, with the revision in its header. */
    static RangeResponse.Builder withHeader(RangeResult result) {
        return result.toResponse().setHeader(ResponseHeader.newBuilder().setRevision(result.revision()));
    }
}
