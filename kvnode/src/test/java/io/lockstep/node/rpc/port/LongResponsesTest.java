package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.limit.LargeResponseSpooler;
import io.lockstep.node.state.mvcc.StoredKeys;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Answers many times as long as the memory that there is for one. */
class LongResponsesTest {
    private static final int KEYS = 200;
    private static final int VALUE_BYTES = 40_000;
    private static final int RESPONSE_BYTES = KEYS * VALUE_BYTES;
    private static final int HELD_BYTES = 256 << 10;

    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();

    @TempDir
    static Path temp;

    private static StoredKeys keys;

    private LargeResponseSpooler spooler;
    private TestPort port;

    @BeforeAll
    static void fill() throws IOException {
        keys = new StoredKeys(temp, KEYS, VALUE_BYTES);
    }

    @AfterAll
    static void close() {
        keys.close();
    }

    /** Room for one such response at a time. */
    private void start(int maxWaiting, Duration timeout) throws IOException {
        FakeNode node = new FakeNode();
        spooler = new LargeResponseSpooler(
                temp.resolve("answers"),
                new LargeResponseSpooler.Limits(
                        HELD_BYTES, maxWaiting, Duration.ofSeconds(20), timeout, RESPONSE_BYTES * 3L / 2, 0),
                node.admission);
        node.views = keys::view;
        node.spooler = spooler;
        port = new TestPort(node, TestPort.LIMITS, HttpLimits.of(TestPort.LIMITS), Optional.empty());
    }

    @AfterEach
    void stop() {
        port.close();
        spooler.close();
    }

    private KVGrpc.KVFutureStub kv() {
        return KVGrpc.newFutureStub(port.channel())
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .withMaxInboundMessageSize(Integer.MAX_VALUE);
    }

    private static void requireWhole(List<KeyValue> kvs) {
        assertThat(kvs).hasSize(KEYS);
        for (int i = 0; i < KEYS; i++) {
            assertThat(kvs.get(i).getKey().toStringUtf8()).isEqualTo(String.format("k%04d", i));
            assertThat(kvs.get(i).getValue().size()).isEqualTo(VALUE_BYTES);
            assertThat(kvs.get(i).getValue().byteAt(VALUE_BYTES - 1)).isEqualTo((byte) ('0' + i % 10));
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(30));
    }

    @Test
    void range_whoseRequestComesAfterALaterCall_isAnsweredOnItsOwnStream() throws Exception {
        start(10, Duration.ofSeconds(60));
        try (RawHttp2 client = new RawHttp2(port, new Http2Settings().initialWindowSize(2 * RESPONSE_BYTES))) {
            client.allow(0, 4 * RESPONSE_BYTES)
                    .headers(1, RawHttp2.headersOf(KVGrpc.getRangeMethod()))
                    .call(3, KVGrpc.getRangeMethod(), ALL);
            requireWhole(RangeResponse.parseFrom(client.answer(3).message()).getKvsList());

            client.data(1, RawHttp2.framed(ALL), true);
            requireWhole(RangeResponse.parseFrom(client.answer(1).message()).getKvsList());
        }
    }

    @Test
    void page_thatFitsIntoMemory_hasItsHeaderAndTheCountOfAllKeys() throws Exception {
        start(10, Duration.ofSeconds(60));

        RangeResponse page = kv().range(ALL.toBuilder().setLimit(5).build()).get();

        RangeResponse all = kv().range(ALL).get();
        assertThat(page)
                .isEqualTo(all.toBuilder()
                        .clearKvs()
                        .addAllKvs(all.getKvsList().subList(0, 5))
                        .setMore(true)
                        .build());
    }

    @Test
    void ranges_askedForAtOnce_waitForEachOtherAndAreAnsweredWhole() throws Exception {
        start(10, Duration.ofSeconds(60));
        List<ListenableFuture<RangeResponse>> responses = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            responses.add(kv().range(ALL.toBuilder().setSerializable(i % 2 == 0).build()));
        }
        for (ListenableFuture<RangeResponse> response : responses) {
            assertThat(response.get().getCount()).isEqualTo(KEYS);
            assertThat(response.get().getHeader().getMemberId()).isEqualTo(FakeNode.MEMBER_ID);
            requireWhole(response.get().getKvsList());
        }
        await().until(() -> spooler.bytes() == 0);
    }

    @Test
    void rangesSortedOrLimited_andTransactions_areAnsweredWhole() throws Exception {
        start(10, Duration.ofSeconds(60));
        RangeRequest most = ALL.toBuilder()
                .setLimit(50)
                .setSortTarget(SortTarget.MOD)
                .setSortOrder(SortOrder.DESCEND)
                .build();
        RangeResponse newest = kv().range(most).get();
        assertThat(newest.getKvsList())
                .hasSize(50)
                .first()
                .satisfies(kv -> assertThat(kv.getKey().toStringUtf8()).isEqualTo("k0199"));
        assertThat(newest.getMore()).isTrue();

        TxnResponse txn = kv().txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestRange(ALL))
                        .build())
                .get();
        assertThat(txn.getSucceeded()).isTrue();
        requireWhole(txn.getResponses(0).getResponseRange().getKvsList());
    }

    @Test
    @Tag("full")
    void rangeAsJson_isAnsweredInChunksAndTheConnectionContinues() throws Exception {
        start(10, Duration.ofSeconds(60));
        String path = "/v3/kv/range";
        HttpResponse<String> response = port.post(path, "{\"key\":\"aw==\",\"range_end\":\"bA==\"}");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("transfer-encoding")).contains("chunked");
        RangeResponse.Builder read = RangeResponse.newBuilder();
        JsonFormat.parser().merge(response.body(), read);
        assertThat(read.getCount()).isEqualTo(KEYS);
        requireWhole(read.getKvsList());
        assertThat(port.post(path, "{\"key\":\"azAwMDE=\",\"keys_only\":true}").body())
                .contains("\"count\":\"1\"");
        await().until(() -> spooler.bytes() == 0);
    }

    /** Takes nothing of its response, which is {@code responseLine} and more. */
    private Socket slowHttp(String version, String responseLine) throws IOException {
        Socket socket = port.connect();
        String body = "{\"key\":\"aw==\",\"range_end\":\"bA==\"}";
        socket.getOutputStream()
                .write(("POST /v3/kv/range " + version + "\r\nhost: x\r\ncontent-length: " + body.length() + "\r\n\r\n"
                                + body)
                        .getBytes(StandardCharsets.US_ASCII));
        byte[] begin = socket.getInputStream().readNBytes(responseLine.length());
        assertThat(new String(begin, StandardCharsets.US_ASCII)).isEqualTo(responseLine);
        return socket;
    }

    @Test
    @Tag("full")
    void httpClient_thatTakesNothing_isGivenUp() throws Exception {
        start(10, Duration.ofSeconds(1));
        try (Socket socket = slowHttp("HTTP/1.1", "HTTP/1.1 200 OK")) {
            assertThat(spooler.bytes()).isGreaterThan(RESPONSE_BYTES);
            await().until(() -> spooler.bytes() == 0);
            assertThat(port.metric("lockstep_unread_answers_given_up_total")).isEqualTo(1);
            assertThat(socket.isClosed()).isFalse();
        }
    }

    @Test
    void clientOfHttp10_readsUntilTheConnectionEnds() throws Exception {
        start(10, Duration.ofSeconds(60));
        try (Socket socket = slowHttp("HTTP/1.0", "HTTP/1.1 200 OK")) {
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(response).doesNotContain("chunked").endsWith("\"count\":\"" + KEYS + "\"}");
        }
    }

    /** Takes nothing of its response. */
    private ClientCall<RangeRequest, RangeResponse> slowRead(CompletableFuture<Status> end) {
        ClientCall<RangeRequest, RangeResponse> call = port.channel()
                .newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(ALL);
        call.halfClose();
        return call;
    }

    @Test
    @Tag("full")
    void client_thatTakesNothing_holdsLittleMemoryAndIsGivenUp() throws Exception {
        start(10, Duration.ofSeconds(1));
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<RangeRequest, RangeResponse> call = slowRead(end);
        await().until(() -> spooler.bytes() > RESPONSE_BYTES);

        assertThat(held()).as("of %s bytes, in memory", RESPONSE_BYTES).isBetween(1.0, 1_000_000.0);
        assertThat(kv().range(ALL.toBuilder().setLimit(1).build()).get().getCount())
                .isEqualTo(KEYS);
        assertThat(kv().put(putRequest("w")).get().hasHeader()).isTrue();

        await().until(() -> spooler.bytes() == 0 && held() == 0);
        call.request(1);
        assertThat(end.get(30, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(port.metric("lockstep_unread_answers_given_up_total")).isEqualTo(1);
        requireWhole(kv().range(ALL).get().getKvsList());
    }

    @Test
    @Tag("full")
    void stalledClient_thatFillsTheDisk_makesSpaceForAnother() throws Exception {
        start(10, Duration.ofHours(1));
        try (Socket _ = slowHttp("HTTP/1.1", "HTTP/1.1 200 OK")) {
            requireWhole(kv().range(ALL).get().getKvsList());
            assertThat(port.metric("lockstep_unread_answers_given_up_total")).isEqualTo(1);
        }
    }

    @Test
    void client_thatLeavesInTheMiddle_leavesNothingBehind() throws Exception {
        start(10, Duration.ofSeconds(60));
        ClientCall<RangeRequest, RangeResponse> call = slowRead(new CompletableFuture<>());
        await().until(() -> spooler.bytes() > RESPONSE_BYTES);
        call.cancel("enough", null);
        await().until(() -> spooler.bytes() == 0 && held() == 0 && port.metric("lockstep_open_calls") == 0);
    }

    @Test
    void response_beyondThoseThatMayWait_isRefusedAndSaysSo() throws Exception {
        start(1, Duration.ofSeconds(60));
        // One has its response, which leaves no space for the next; that one is being written, and another waits.
        List<ClientCall<RangeRequest, RangeResponse>> calls = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            calls.add(slowRead(new CompletableFuture<>()));
            await().until(() -> spooler.bytes() > RESPONSE_BYTES);
        }
        await().until(() -> spooler.bytes() > RESPONSE_BYTES * 5L / 4);
        calls.add(slowRead(new CompletableFuture<>()));
        await().until(() -> spooler.waiting() == 1);

        assertThatThrownBy(() -> kv().range(ALL).get())
                .hasMessageContaining("too many long answers wait for their turn")
                .hasMessageContaining("at most 1 may wait");

        calls.forEach(call -> call.cancel("enough", null));
        await().until(() -> spooler.bytes() == 0);
    }

    private double held() throws Exception {
        return port.metric("lockstep_held_answer_bytes");
    }
}
