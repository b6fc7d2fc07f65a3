package io.lockstep.client.internal.once;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The reads of one branch of a transaction, in a form that can be repeated after the response was lost. A read before the
 * first write saw the revision before the transaction's, and a read after the last write saw the transaction's own
 * revision. Other reads can't be repeated: they saw a state that no revision has, or depend on a nested branch that the
 * client can't identify.
 */
record RepeatableTxnReads(List<RangeRequest> before, List<RangeRequest> after) {
    /** @throws IllegalArgumentException if a read can't be repeated */
    static RepeatableTxnReads of(List<RequestOp> branch) {
        RepeatableTxnReads reads = new RepeatableTxnReads(new ArrayList<>(), new ArrayList<>());
        boolean written = false;
        for (RequestOp step : branch) {
            if (step.hasRequestRange()) {
                (written ? reads.after : reads.before).add(step.getRequestRange());
            } else if (leaves(step).anyMatch(RequestOp::hasRequestRange)) {
                throw refusal("in a nested transaction");
            } else if (!reads.after.isEmpty()) {
                throw refusal("between two writes");
            } else {
                written = true;
            }
        }
        return reads;
    }

    private static IllegalArgumentException refusal(String where) {
        return new IllegalArgumentException("commitOnce could not repeat a read " + where
                + " after a lost answer: move the read before or after all other steps");
    }

    /** Returns the operation, or all operations inside it if it is a transaction. */
    static Stream<RequestOp> leaves(RequestOp step) {
        return step.hasRequestTxn() ? leaves(step.getRequestTxn()) : Stream.of(step);
    }

    static Stream<RequestOp> leaves(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(RepeatableTxnReads::leaves);
    }

    boolean isEmpty() {
        return before.isEmpty() && after.isEmpty();
    }

    /**
     * Returns a transaction that repeats these reads with the results that they had in the transaction at this
     * revision.
     */
    TxnRequest repeated(long revision) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        before.forEach(read -> txn.addSuccess(at(read, revision - 1)));
        after.forEach(read -> txn.addSuccess(at(read, revision)));
        return txn.build();
    }

    private static RequestOp at(RangeRequest read, long revision) {
        RangeRequest fixed = read.getRevision() > 0
                ? read
                : read.toBuilder().setRevision(revision).build();
        return RequestOp.newBuilder().setRequestRange(fixed).build();
    }
}
