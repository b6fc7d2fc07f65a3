package io.lockstep.client.internal.call;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;

/** Extracts the result of a read of one key. A missing key has an empty value, and revisions and a version of 0. */
public final class SingleKeyResults {
    private SingleKeyResults() {}

    public static KeyValue key(RangeResponse response) {
        return response.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : response.getKvs(0);
    }

    /** Returns the key that this operation of the transaction has read. */
    public static KeyValue key(TxnResponse response, int step) {
        return key(response.getResponses(step).getResponseRange());
    }
}
