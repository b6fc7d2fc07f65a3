package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.node.error.KvError;
import org.junit.jupiter.api.Test;

class LeaseCountLimitTest {
    @Test
    void leases_thatWouldFillTheHeap_areRejectedWhileOtherWritesContinue() throws Exception {
        try (TestPort port = new TestPort()) {
            port.node.leaseCount = Integer.MAX_VALUE;
            var kv = KVGrpc.newBlockingStub(port.channel());
            PutRequest put = putRequest("k");

            assertThatThrownBy(() -> LeaseGrpc.newBlockingStub(port.channel())
                            .leaseGrant(LeaseGrantRequest.getDefaultInstance()))
                    .hasMessageContaining(KvError.TOO_MANY_LEASES.text());
            assertThatThrownBy(() -> kv.put(put.toBuilder().setTtl(60).build()))
                    .hasMessageContaining(KvError.TOO_MANY_LEASES.text());
            assertThat(kv.put(put).hasHeader()).isTrue();
        }
    }
}
