package io.lockstep.node.state.writer;

import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.WriteOutcome;
import io.lockstep.proto.log.WriterRecord;
import io.lockstep.proto.write.WriteError;
import io.lockstep.proto.write.WriteResultOrBuilder;

/** Reduces the result of a write to the outcome that the deduplication table stores. */
public final class StoredWriteOutcomes {
    private static final int MAX_TEXT_CHARS = 400;

    /** The weight is fixed, because members of two releases may word the same rejection differently. */
    private static final int REJECTION_WEIGHT = MAX_TEXT_CHARS / 10;

    private StoredWriteOutcomes() {}

    public static WriteError error(KvException why) {
        String text = String.valueOf(why.getMessage());
        return WriteError.newBuilder()
                .setCode(why.error().code().number())
                .setText(text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS)))
                .build();
    }

    /** Uses only those parts of the result that every member computes, whether it answers the client or not. */
    public static WriteOutcome of(WriteResultOrBuilder result) {
        WriteOutcome.Builder outcome = WriteOutcome.newBuilder().setRevision(result.getRevision());
        switch (result.getResponseCase()) {
            case PUT -> {
                if (result.getPut().getLease() != 0) {
                    outcome.addFacts(result.getPut().getLease());
                }
            }
            case DELETE_RANGE -> outcome.addFacts(result.getDeleteRange().getDeleted());
            case TXN -> addFacts(result.getTxn(), outcome);
            case ADD ->
                outcome.addFacts(result.getAdd().getAdded() ? 1 : 0)
                        .addFacts(result.getAdd().getValue());
            case LEASE_GRANT ->
                outcome.addFacts(result.getLeaseGrant().getID())
                        .addFacts(result.getLeaseGrant().getTTL());
            case REJECTED -> outcome.setRejected(result.getRejected());
            case LEASE_REVOKE, UNANSWERED, RESPONSE_NOT_SET -> {}
        }
        return outcome.build();
    }

    private static void addFacts(TxnResponse txn, WriteOutcome.Builder outcome) {
        outcome.addFacts(txn.getSucceeded() ? 1 : 0);
        for (ResponseOp step : txn.getResponsesList()) {
            if (step.hasResponseDeleteRange()) {
                outcome.addFacts(step.getResponseDeleteRange().getDeleted());
            } else if (step.hasResponseTxn()) {
                addFacts(step.getResponseTxn(), outcome);
            }
        }
    }

    /** Returns a row's weight, a measure of its size that is the same on all members. */
    static int weight(WriterRecord row) {
        int weight = 0;
        for (WriteOutcome outcome : row.getOutcomesList()) {
            weight += 1 + outcome.getFactsCount() + (outcome.hasRejected() ? REJECTION_WEIGHT : 0);
        }
        return weight;
    }
}
