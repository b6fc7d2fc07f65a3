package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.Write;
import java.util.List;

/** Counts the comparisons and operations in a request. Nested transactions fit 390,000 of them into 1.5 MiB. */
final class TxnSteps {
    private TxnSteps() {}

    static int of(Message request) {
        int steps = request instanceof TxnRequest txn ? ofTxn(txn) : 0;
        if (request instanceof BatchRequest batch) {
            for (Write write : batch.getWritesList()) {
                steps += ofTxn(write.getTxn());
            }
        }
        return steps;
    }

    private static int ofTxn(TxnRequest txn) {
        return txn.getCompareCount() + ofBranch(txn.getSuccessList()) + ofBranch(txn.getFailureList());
    }

    private static int ofBranch(List<RequestOp> branch) {
        int steps = branch.size();
        for (RequestOp op : branch) {
            steps += op.hasRequestTxn() ? ofTxn(op.getRequestTxn()) : 0;
        }
        return steps;
    }
}
