package io.lockstep.node.rpc.kv;

import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import java.util.List;

/** Decides whether a read-only transaction may read stale state. It may if all of its ranges are serializable. */
final class SerializableTxnCheck {
    private SerializableTxnCheck() {}

    /**
     * Whether the transaction may read stale state. A transaction without any range is linearizable. In etcd, a
     * transaction with only comparisons may read stale state although its client never asked for that.
     */
    static boolean allowsStaleRead(TxnRequest txn) {
        return hasRange(txn) && allSerializable(txn.getSuccessList()) && allSerializable(txn.getFailureList());
    }

    private static boolean hasRange(TxnRequest txn) {
        return hasRange(txn.getSuccessList()) || hasRange(txn.getFailureList());
    }

    private static boolean hasRange(List<RequestOp> ops) {
        return ops.stream().anyMatch(op -> op.hasRequestRange() || hasRange(op.getRequestTxn()));
    }

    private static boolean allSerializable(List<RequestOp> ops) {
        return ops.stream().allMatch(SerializableTxnCheck::serializable);
    }

    private static boolean serializable(RequestOp op) {
        return op.hasRequestTxn()
                ? allSerializable(op.getRequestTxn().getSuccessList())
                        && allSerializable(op.getRequestTxn().getFailureList())
                : op.getRequestRange().getSerializable();
    }
}
