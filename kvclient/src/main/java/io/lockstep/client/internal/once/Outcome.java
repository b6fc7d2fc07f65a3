package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnResponse;

/**
 * How a {@link OnceTxn} has ended.
 *
 * @param note what it has written into its mark
 * @param revision of its changes; 0: a condition did not hold, so nothing has happened or will
 * @param answer the first one that arrived. If an earlier copy has happened, this answer is from the branch {@code otherwise}
 */
public record Outcome(ByteString note, long revision, TxnResponse answer) {
    static Outcome nothing(TxnResponse answer) {
        return new Outcome(ByteString.EMPTY, 0, answer);
    }

    public boolean happened() {
        return revision != 0;
    }
}
