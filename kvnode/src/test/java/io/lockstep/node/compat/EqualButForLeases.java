package io.lockstep.node.compat;

import com.google.protobuf.Message;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import java.util.List;

/** Answers that differ only in the leases of a keys-only read, which etcd 3.7 leaves out, and in {@link EqualInOrder}. */
final class EqualButForLeases {
    private EqualButForLeases() {}

    static boolean test(DifferentialRun.Exchange exchange) {
        if (!(exchange.actual() instanceof Answer.Given actual)) {
            return false;
        }
        Message stripped = withoutLeases(exchange.request(), actual.message());
        return !stripped.equals(actual.message())
                && EqualInOrder.test(new DifferentialRun.Exchange(
                        exchange.request(), exchange.expected(), new Answer.Given(stripped)));
    }

    private static Message withoutLeases(Message request, Message response) {
        if (request instanceof RangeRequest range && response instanceof RangeResponse found) {
            return withoutLeases(range, found);
        }
        return request instanceof TxnRequest txn && response instanceof TxnResponse done
                ? withoutLeases(txn, done)
                : response;
    }

    private static RangeResponse withoutLeases(RangeRequest request, RangeResponse response) {
        RangeResponse.Builder stripped = response.toBuilder();
        if (request.getKeysOnly() && request.getSortTarget() != RangeRequest.SortTarget.VALUE) {
            stripped.getKvsBuilderList().forEach(KeyValue.Builder::clearLease);
        }
        return stripped.build();
    }

    private static TxnResponse withoutLeases(TxnRequest request, TxnResponse response) {
        List<RequestOp> steps = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        TxnResponse.Builder stripped = response.toBuilder();
        for (int i = 0; i < Math.min(steps.size(), stripped.getResponsesCount()); i++) {
            ResponseOp.Builder result = stripped.getResponsesBuilder(i);
            if (result.hasResponseRange()) {
                result.setResponseRange(withoutLeases(steps.get(i).getRequestRange(), result.getResponseRange()));
            } else if (result.hasResponseTxn()) {
                result.setResponseTxn(withoutLeases(steps.get(i).getRequestTxn(), result.getResponseTxn()));
            }
        }
        return stripped.build();
    }
}
