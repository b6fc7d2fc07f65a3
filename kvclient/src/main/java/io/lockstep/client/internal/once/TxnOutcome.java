package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;

/**
 * The outcome of an {@link ExactlyOnceTxn}.
 *
 * @param note what the transaction wrote into its idempotency key
 * @param revision the revision of its changes, or 0 if a condition did not hold, so that nothing has happened or will
 * @param response the transaction's response. If the original response was lost, this is the response to a retry, and
 *     reports failed conditions although the transaction happened
 */
public record TxnOutcome(ByteString note, long revision, TxnResponse response) {
    static TxnOutcome nothing(TxnResponse response) {
        return new TxnOutcome(ByteString.EMPTY, 0, response);
    }

    public boolean happened() {
        return revision != 0;
    }

    /** Returns the header of the response, with the revision of the transaction's changes. */
    public ResponseHeader header() {
        return response.getHeader().toBuilder().setRevision(revision).build();
    }
}
