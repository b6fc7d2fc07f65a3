package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnResponse;

/**
 * How a {@link OnceTxn} has ended.
 *
 * @param note what it has written into its mark
 * @param revision of its changes; 0: a condition did not hold, so nothing has happened or will
 * @param answer the transaction's own, unless it has happened and this answer has not succeeded. Then its own was lost
 */
public record Outcome(ByteString note, long revision, TxnResponse answer) {
    static Outcome nothing(TxnResponse answer) {
        return new Outcome(ByteString.EMPTY, 0, answer);
    }

    public boolean happened() {
        return revision != 0;
    }
}
