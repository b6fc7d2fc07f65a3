package io.lockstep.node.state.mvcc;

import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The branches that a transaction takes. All comparisons on that path, including nested ones, are evaluated against the
 * state before the transaction.
 *
 * @param ops the operations of the chosen branch
 * @param nested the plans of the nested transactions among those operations, in order
 */
public record TxnPlan(boolean succeeded, List<RequestOp> ops, List<TxnPlan> nested) {
    /** @throws KvException.Rejected COMPARES_TOO_MUCH */
    static TxnPlan of(TxnRequest txn, VersionedKeyReader versions) {
        return of(txn, new CompareEvaluator(versions));
    }

    private static TxnPlan of(TxnRequest txn, CompareEvaluator compares) {
        boolean succeeded = compares.allHold(txn.getCompareList());
        List<RequestOp> ops = succeeded ? txn.getSuccessList() : txn.getFailureList();
        List<TxnPlan> nested = new ArrayList<>();
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                nested.add(of(op.getRequestTxn(), compares));
            }
        }
        return new TxnPlan(succeeded, ops, List.copyOf(nested));
    }

    /** Returns the branches that a response shows. */
    public static TxnPlan shownBy(TxnRequest txn, TxnResponse response) {
        List<RequestOp> ops = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        List<TxnPlan> nested = new ArrayList<>();
        for (int i = 0; i < ops.size(); i++) {
            if (ops.get(i).hasRequestTxn()) {
                nested.add(shownBy(
                        ops.get(i).getRequestTxn(), response.getResponses(i).getResponseTxn()));
            }
        }
        return new TxnPlan(response.getSucceeded(), ops, List.copyOf(nested));
    }

    /**
     * Rejects the transaction if a range on its path names a future or compacted revision. The check precedes all
     * operations, so a range can't name the revision that its own transaction creates. As in etcd, a negative revision
     * is compared like any other number here.
     *
     * @param checkPut is called for each put on the path, so that the first faulty operation decides the error
     */
    public void validate(RevisionBounds revisions, Consumer<PutRequest> checkPut) {
        int nestedPlan = 0;
        for (RequestOp op : ops) {
            if (op.hasRequestRange()) {
                requireReadable(op.getRequestRange(), revisions);
            } else if (op.hasRequestPut()) {
                checkPut.accept(op.getRequestPut());
            } else if (op.hasRequestTxn()) {
                nested.get(nestedPlan++).validate(revisions, checkPut);
            }
        }
    }

    private static void requireReadable(RangeRequest range, RevisionBounds revisions) {
        long revision = range.getRevision();
        if (revision > revisions.current()) {
            throw new KvException.Rejected(KvError.FUTURE_REVISION);
        }
        if (revision != 0 && revisions.isCompacted(revision)) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
    }
}
