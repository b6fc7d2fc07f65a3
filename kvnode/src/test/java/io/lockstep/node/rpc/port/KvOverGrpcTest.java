package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.rpc.FakeNode;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads and writes by a generated client against the whole port. */
class KvOverGrpcTest {
    private TestPort port;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws Exception {
        port = new TestPort();
        kv = KVGrpc.newBlockingStub(port.channel()).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void put_newKey_answersWithItsRevisionAndTheNodesIds() {
        PutResponse response = kv.put(putRequest("a", "1"));

        assertThat(response.getHeader())
                .isEqualTo(ResponseHeader.newBuilder()
                        .setClusterId(FakeNode.CLUSTER_ID)
                        .setMemberId(FakeNode.MEMBER_ID)
                        .setRevision(2)
                        .setRaftTerm(3)
                        .build());
        assertThat(response.hasPrevKv()).isFalse();
    }

    @Test
    void range_limited_answersEveryFieldAsStored() {
        kv.put(putRequest("a", "1"));
        kv.put(putRequest("b", "2"));
        kv.put(putRequest("a", "3"));

        RangeResponse response = kv.range(RangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setRangeEnd(bytes("z"))
                .setLimit(1)
                .build());

        assertThat(response.getHeader().getRevision()).isEqualTo(4);
        assertThat(response.getCount()).isEqualTo(2);
        assertThat(response.getMore()).isTrue();
        assertThat(response.getKvsList()).hasSize(1);
        assertThat(response.getKvs(0).getValue()).isEqualTo(bytes("3"));
        assertThat(response.getKvs(0).getCreateRevision()).isEqualTo(2);
        assertThat(response.getKvs(0).getVersion()).isEqualTo(2);
    }

    @Test
    void range_default_awaitsTheGateAndSerializableDoesNot() {
        kv.range(getRequest("a"));
        assertThat(port.node.gates).hasValue(1);

        kv.range(RangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setSerializable(true)
                .build());
        assertThat(port.node.gates).hasValue(1);
    }

    @Test
    void deleteRange_prevKv_answersWhatWasThere() {
        kv.put(putRequest("a", "1"));
        DeleteRangeResponse response = kv.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(bytes("a"))
                .setPrevKv(true)
                .build());

        assertThat(response.getDeleted()).isEqualTo(1);
        assertThat(response.getPrevKvs(0).getValue()).isEqualTo(bytes("1"));
        assertThat(response.getHeader().getRevision()).isEqualTo(3);
    }
}
