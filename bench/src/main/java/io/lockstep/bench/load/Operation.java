package io.lockstep.bench.load;

import com.google.protobuf.Message;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import java.util.List;

/** One request of a load, ready to be sent. */
sealed interface Operation {
    Message request();

    record Put(PutRequest request) implements Operation {}

    /** Puts of different keys, in one transaction if the system supports transactions. */
    record Puts(List<PutRequest> requests) implements Operation {
        @Override
        public TxnRequest request() {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            requests.forEach(put -> txn.addSuccessBuilder().setRequestPut(put));
            return txn.build();
        }
    }

    record Range(RangeRequest request) implements Operation {}

    /** A read on a new connection, which is closed afterwards. */
    record Connect(RangeRequest request) implements Operation {}

    /** A compare-and-set of the key with this number. */
    record Cas(TxnRequest request, int key) implements Operation {}
}
