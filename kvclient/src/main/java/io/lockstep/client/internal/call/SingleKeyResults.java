package io.lockstep.client.internal.call;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;

/** Extracts the result of a read of one key. A missing key has an empty value, and revisions and a version of 0. */
public final class SingleKeyResults {
    private SingleKeyResults() {}

    public static KeyValue key(RangeResponse answer) {
        return answer.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : answer.getKvs(0);
    }

    /** Returns the key that this operation of the transaction has read. */
    public static KeyValue key(TxnResponse answer, int step) {
        return key(answer.getResponses(step).getResponseRange());
    }
}
