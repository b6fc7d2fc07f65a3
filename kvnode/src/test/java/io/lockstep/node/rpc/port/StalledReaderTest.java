package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.getRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.state.mvcc.StoredKeys;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A modest client next to clients that read none of their responses. */
@Tag("full")
class StalledReaderTest {
    private static final int KEYS = 20;
    private static final int VALUE_BYTES = 40_000;
    private static final int MEMORY_BYTES = 32 << 20;
    private static final String DROPPED = "lockstep_unread_answers_given_up_total";
    private static final String HELD = "lockstep_held_answer_bytes";
    private static final RangeRequest GET = getRequest("k0000");
    private static final RangeRequest LIST =
            GET.toBuilder().setRangeEnd(ByteString.copyFromUtf8("l")).build();
    private static final TxnRequest TXN = TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(LIST))
            .build();
    private static final String JSON_LIST = "{\"key\":\"aw==\",\"range_end\":\"bA==\"}";

    @AutoClose
    private static StoredKeys keys;

    private final List<AutoCloseable> stalled = new ArrayList<>();
    private TestPort port;

    @BeforeAll
    static void fill(@TempDir Path directory) throws IOException {
        keys = new StoredKeys(directory, KEYS, VALUE_BYTES);
    }

    @BeforeEach
    void start() throws IOException {
        FakeNode node = new FakeNode();
        node.views = keys::view;
        RpcLimits usual = TestLimits.DEFAULTS;
        RpcLimits limits = new RpcLimits(
                usual.requests(), usual.reads(), new RpcLimits.Calls(2000, 4000, MEMORY_BYTES), usual.streams());
        port = new TestPort(node, limits, HttpLimits.of(limits), Optional.empty());
    }

    @AfterEach
    void stop() throws Exception {
        try {
            for (AutoCloseable client : stalled) {
                client.close();
            }
            await().atMost(Duration.ofSeconds(60)).until(() -> port.metric(HELD) == 0);
        } finally {
            port.close();
        }
    }

    private void stall(int calls, MethodDescriptor<?, ?> method, Message request) throws IOException {
        RawHttp2 client = new RawHttp2(port, new Http2Settings());
        stalled.add(client);
        for (int i = 0; i < calls; i++) {
            client.call(2 * i + 1, method, request);
        }
        client.flush();
    }

    private void requireModestClientServed(double stalledShare) throws Exception {
        await().atMost(Duration.ofSeconds(60)).until(() -> port.metric(HELD) > MEMORY_BYTES * stalledShare);
        for (int check = 0; check < 5; check++) {
            TimeUnit.MILLISECONDS.sleep(50);
            assertThat(port.metric(HELD)).isLessThanOrEqualTo(MEMORY_BYTES);
        }
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(port.channel()).withDeadlineAfter(Duration.ofSeconds(40));
        assertThat(kv.range(GET).getKvsCount()).isOne();
        assertThat(kv.put(PutRequest.newBuilder().setKey(GET.getKey()).build()).hasHeader())
                .isTrue();
        assertThat(kv.range(LIST).getKvsCount()).isEqualTo(KEYS);
        assertThat(kv.txn(TXN).getResponses(0).getResponseRange().getKvsCount()).isEqualTo(KEYS);
        assertThat(kv.rangeStream(LIST))
                .toIterable()
                .flatMap(chunk -> chunk.getRangeResponse().getKvsList())
                .hasSize(KEYS);
        assertThat(port.post("/v3/kv/range", JSON_LIST).body()).endsWith("\"count\":\"" + KEYS + "\"}");
    }

    static Stream<Arguments> reads() {
        return Stream.of(
                Arguments.of(1000, KVGrpc.getRangeMethod(), GET),
                Arguments.of(120, KVGrpc.getRangeMethod(), LIST),
                Arguments.of(120, KVGrpc.getTxnMethod(), TXN),
                Arguments.of(200, KVGrpc.getRangeStreamMethod(), LIST));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("reads")
    void oneClient_holdsUpOnlyItself(int calls, MethodDescriptor<?, ?> method, Message request) throws Exception {
        stall(calls, method, request);
        requireModestClientServed(0.8);
    }

    @Test
    void manyClients_thatHoldAllMemory_loseTheirResponses() throws Exception {
        for (int i = 0; i < MEMORY_BYTES / (KEYS * VALUE_BYTES); i++) {
            stall(1, KVGrpc.getRangeMethod(), LIST);
        }
        requireModestClientServed(0.97);
        assertThat(port.metric(DROPPED)).isPositive();
    }

    @Test
    void herdOfLists_largerThanTheMemory_isServed() throws Exception {
        var lists = Stream.generate(() -> Futures.transform(
                        KVGrpc.newFutureStub(port.channel()).range(LIST), RangeResponse::getKvsCount, Runnable::run))
                .limit(100)
                .toList();
        assertThat(Futures.allAsList(lists).get(60, TimeUnit.SECONDS)).containsOnly(KEYS);
    }
}
