package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.port.TestPort;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The only member has ample memory. */
class KeyLengthLimitTest {
    private static final ByteString LONGEST = ByteString.copyFrom(new byte[65_536]);
    private static final ByteString TOO_LONG = ByteString.copyFrom(new byte[65_537]);

    private TestPort port;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws IOException {
        port = new TestPort();
        port.node.heaps = new MemberHeaps(new MemberHeaps.Heap("large", 4L << 30, 64L << 30, true), List.of());
        kv = KVGrpc.newBlockingStub(port.channel());
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void put_ofTooLongAKey_isNotProposed_alsoInANestedTransaction() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        PutRequest.Builder put = txn.addSuccessBuilder()
                .getRequestTxnBuilder()
                .addFailureBuilder()
                .getRequestPutBuilder()
                .setKey(TOO_LONG);

        assertThatThrownBy(() -> kv.put(put.build()))
                .hasMessageContainingAll(KvError.KEY_TOO_LONG.text(), "65537 bytes, and the limit is 65536");
        assertThatThrownBy(() -> kv.txn(txn.build())).hasMessageContaining(KvError.KEY_TOO_LONG.text());
        assertThat(port.node.proposed).isEmpty();

        kv.put(put.setKey(LONGEST).build());
        kv.txn(txn.build());
        assertThat(port.node.proposed).hasSize(2);
    }

    @Test
    void longerKey_canBeReadComparedAndDeleted() {
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder().setKey(TOO_LONG).build();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(TOO_LONG);
        txn.addSuccessBuilder().setRequestDeleteRange(delete);

        kv.range(RangeRequest.newBuilder().setKey(TOO_LONG).build());
        kv.deleteRange(delete);
        kv.txn(txn.build());

        assertThat(port.node.proposed).hasSize(2);
    }
}
