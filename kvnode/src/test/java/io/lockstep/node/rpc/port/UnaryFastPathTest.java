package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.port.RawHttp2.Response;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that are served without gRPC, frame by frame. A put's key says what the server does with it. */
class UnaryFastPathTest {
    private static final MethodDescriptor<PutRequest, PutResponse> PUT = KVGrpc.getPutMethod();
    private static final List<RpcCall> WAITING = new CopyOnWriteArrayList<>();

    private static TestPort port;

    @BeforeAll
    static void start() throws IOException {
        port = new TestPort(
                TestPort.LIMITS,
                new RpcMethodTable(
                        List.of(new UnaryRpc<>(PUT, AccessRule.KEYS, JsonPaths.NO_JSON, UnaryFastPathTest::serve))));
    }

    private static CompletableFuture<PutResponse> serve(PutRequest request, RpcCall call) {
        String key = request.getKey().toStringUtf8();
        if (key.equals("wait")) {
            CompletableFuture<PutResponse> never = new CompletableFuture<>();
            call.propagateCancellationTo(never);
            WAITING.add(call);
            return never;
        }
        if (key.equals("fail")) {
            throw new KvException.Failed(KvError.NO_LEADER, "100 % \u00fcber\r\nlastet");
        }
        if (key.equals("fail at length")) {
            throw new KvException.Failed(KvError.NO_LEADER, "~".repeat(100_000));
        }
        int bytes = Integer.parseInt(key);
        return bytes % 2 == 0
                ? CompletableFuture.completedFuture(response(bytes))
                : CompletableFuture.supplyAsync(() -> response(bytes));
    }

    private static PutResponse response(int valueBytes) {
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < valueBytes; i++) {
            value[i] = (byte) (i % 251);
        }
        return PutResponse.newBuilder()
                .setPrevKv(KeyValue.newBuilder().setValue(ByteString.copyFrom(value)))
                .build();
    }

    private static PutRequest put(Object key) {
        return putRequest(key.toString());
    }

    @AfterEach
    void everyCallHasEnded() {
        WAITING.clear();
        await().pollDelay(0, TimeUnit.SECONDS)
                .until(() -> port.metric("lockstep_open_calls") == 0 && port.metric("lockstep_held_answer_bytes") == 0);
    }

    @AfterAll
    static void stop() {
        port.close();
    }

    private static RawHttp2 connect() throws IOException {
        return new RawHttp2(port, new Http2Settings());
    }

    /** A request in two frames is always one for gRPC. */
    private static Response throughGrpc(RawHttp2 client, int stream, Http2Headers headers, byte[] body)
            throws IOException {
        return client.headers(stream, headers)
                .data(stream, body, false)
                .data(stream, new byte[0], true)
                .answer(stream);
    }

    /** 16,373 bytes of value make the largest response that fits into one frame. */
    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "600", "16373", "16374", "30001", "fail"})
    void response_direct_isTheOneThatGrpcGives(String key) throws Exception {
        try (RawHttp2 client = connect()) {
            Response direct = client.call(1, PUT, put(key)).answer(1);
            Response usual = throughGrpc(client, 3, RawHttp2.headersOf(PUT), RawHttp2.framed(put(key)));

            assertThat(direct.data).isEqualTo(usual.data);
            assertThat(direct.fields).containsEntry("grpc-status", key.equals("fail") ? "14" : "0");
            assertThat(direct.isDirect()).isTrue();
            usual.fields.keySet().removeAll(List.of("grpc-encoding", "grpc-accept-encoding"));
            assertThat(direct.fields).isEqualTo(usual.fields);
        }
    }

    @Test
    void calls_whoseFramesAreMixed_getTheirOwnResponses() throws Exception {
        try (RawHttp2 client = connect()) {
            for (int stream : List.of(1, 3, 5, 7)) {
                client.headers(stream, RawHttp2.headersOf(PUT));
            }
            for (int stream : List.of(5, 1, 7)) {
                client.data(stream, RawHttp2.framed(put(stream)), true);
            }
            for (int stream : List.of(1, 5, 7)) {
                assertThat(client.answer(stream).message())
                        .isEqualTo(response(stream).toByteString());
                assertThat(client.soFar(stream).isDirect()).isTrue();
            }
            await("the call without a request counts").until(() -> port.metric("lockstep_open_calls") > 0);

            Response late = client.data(3, RawHttp2.framed(put(3)), true).answer(3);
            assertThat(late.message()).isEqualTo(response(3).toByteString());
            assertThat(late.isDirect()).isFalse();
        }
    }

    /** The response to the ping proves that the headers were read alone. A slow machine may need several attempts. */
    @Test
    @Tag("full")
    void request_thatArrivesAfterItsHeaders_isStillDirect() {
        await().untilAsserted(() -> {
            try (RawHttp2 client = connect()) {
                long endNanos = System.nanoTime() + 300_000_000; // several timers of earlier calls expire meanwhile
                client.allow(0, 1 << 30); // On a fast machine, the responses exceed the connection's initial window.
                client.headers(1, RawHttp2.headersOf(PUT)).ping().await(Http2FrameTypes.PING);
                for (int stream = 1; stream == 1 || System.nanoTime() < endNanos; stream += 2) {
                    client.headers(stream + 2, RawHttp2.headersOf(PUT)); // so that some call is always held

                    Response response =
                            client.data(stream, RawHttp2.framed(put(2)), true).answer(stream);

                    assertThat(response.isDirect()).isTrue();
                }
            }
        });
    }

    @Test
    @Tag("full")
    void crowdOfCalls_aheadOfAPingsResponse_isRefused_andThenDisconnected() throws Exception {
        Http2Headers headers = RawHttp2.headersOf(PUT).set("grpc-timeout", "1S");
        String tooMany = Integer.toString(
                ErrorMapping.of(KvError.TOO_MANY_REQUESTS).getCode().value());
        Set<String> outcomes = new HashSet<>();
        try (RawHttp2 client = connect()) {
            long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            Throwable end = catchThrowable(() -> {
                for (int stream = 1; System.nanoTime() < endNanos; ) {
                    for (int call = 0; call < 512; call++, stream += 2) {
                        client.headers(stream, headers).data(stream, RawHttp2.framed(put(2)), true);
                    }
                    outcomes.add(
                            client.allow(0, 10_000).answer(stream - 2).fields.get("grpc-status"));
                }
            });
            if (!(end instanceof SocketException)) { // on a busy machine, the reset may overtake the GOAWAY
                assertThat(end).hasMessage("disconnected: calls expire unread");
            }
            assertThat(client.soFar(1).fields).containsEntry("grpc-status", "0");
        }
        assertThat(outcomes).contains(tooMany);
        assertThat(port.node.admission.dropCount(DropReason.EXPIRED_CALLS)).isOne();
    }

    static Stream<Arguments> unusualRequests() {
        byte[] good = RawHttp2.framed(put(2));
        byte[] compressed = good.clone();
        compressed[0] = 1;
        byte[] two = ByteString.copyFrom(good).concat(ByteString.copyFrom(good)).toByteArray();
        return Stream.concat(
                Stream.of(compressed, two, Arrays.copyOf(good, 6), new byte[] {0, 0}, new byte[] {0, 0, 0, 0, 1, -1})
                        .map(body -> Arguments.of("te", "trailers", body)),
                Stream.of(
                        Arguments.of(":method", "PUT", good),
                        Arguments.of("content-type", "text/plain", good),
                        Arguments.of("grpc-encoding", "unknown", good),
                        Arguments.of("connection", "close", good),
                        Arguments.of("grpc-timeout", "soon", good)));
    }

    @ParameterizedTest
    @MethodSource("unusualRequests")
    void request_thatIsUnusual_isRefusedByGrpc(String name, String value, byte[] body) throws Exception {
        Http2Headers headers = RawHttp2.headersOf(PUT).set(name, value);
        try (RawHttp2 client = connect();
                RawHttp2 other = connect()) {
            Response response = client.headers(1, headers).data(1, body, true).answer(1);

            assertThat(response.fields).doesNotContainEntry("grpc-status", "0");
            assertThat(response.fields).isEqualTo(throughGrpc(other, 1, headers, body).fields);
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 0", "1000, 4096"})
    void response_largerThanTheWindow_isSentAsTheWindowAllows(int window, int headerTableBytes) throws Exception {
        Http2Settings settings = new Http2Settings().initialWindowSize(window).headerTableSize(headerTableBytes);
        try (RawHttp2 client = new RawHttp2(port, settings)) {
            client.call(1, PUT, put(2_000)).await(Http2FrameTypes.DATA);
            client.allow(1, 3).await(Http2FrameTypes.DATA);
            assertThat(client.soFar(1).data.size()).isEqualTo(window + 3);
            assertThat(client.soFar(1).ended).isFalse();

            Response response = client.allow(1, 2_000).allow(1, 100).answer(1);
            assertThat(response.message()).isEqualTo(response(2_000).toByteString());
            assertThat(response.fields).containsEntry("grpc-status", "0");
        }
    }

    @Test
    void client_thatPingsWheneverItGetsData_staysConnected() throws Exception {
        try (RawHttp2 client = new RawHttp2(port, new Http2Settings().initialWindowSize(100))) {
            client.call(1, PUT, put(1_000)).await(Http2FrameTypes.DATA);
            for (int piece = 0; piece < 10; piece++) {
                client.ping().allow(1, 100).await(Http2FrameTypes.DATA);
            }
            assertThat(client.answer(1).message()).isEqualTo(response(1_000).toByteString());
            for (int stream = 3; stream < 20; stream += 2) {
                assertThat(client.ping()
                                .call(stream, PUT, put(2))
                                .answer(stream)
                                .message())
                        .isEqualTo(response(2).toByteString());
            }
        }
    }

    @Test
    void client_thatPingsOftenWhileIdle_staysConnected() throws Exception {
        try (RawHttp2 client = connect()) {
            for (int i = 0; i < 10; i++) {
                client.ping();
            }
            assertThat(client.call(1, PUT, put(2)).answer(1).fields).containsEntry("grpc-status", "0");
        }
    }

    @Test
    void client_thatAnswersNoPing_isDisconnectedAsConfigured() throws Exception {
        Duration brief = Duration.ofMillis(200);
        try (TestPort pinging = new TestPort(new ClientPortConfig.Pings(brief, brief));
                RawHttp2 client = new RawHttp2(pinging, new Http2Settings())) {
            await().atMost(Duration.ofSeconds(25))
                    .ignoreException(SocketTimeoutException.class)
                    .until(() -> client.await(Http2FrameTypes.GO_AWAY).stream() == 0);
        }
    }

    @Test
    void call_resetOrDisconnected_isCancelled() throws Exception {
        try (RawHttp2 client = connect()) {
            client.call(1, PUT, put("wait")).call(3, PUT, put("wait")).reset(1).flush();
            await().until(() -> WAITING.size() == 2 && WAITING.get(0).isCancelled());
            assertThat(WAITING.get(1).isCancelled()).isFalse();
        }
        await().until(WAITING.get(1)::isCancelled);
    }

    @Test
    void response_resetWhileItWaitsForTheWindow_leavesTheConnectionUsable() throws Exception {
        try (RawHttp2 client = new RawHttp2(port, new Http2Settings().initialWindowSize(100))) {
            client.call(1, PUT, put(1_000)).await(Http2FrameTypes.DATA);

            assertThat(client.reset(1).call(3, PUT, put(2)).answer(3).message())
                    .isEqualTo(response(2).toByteString());
        }
    }

    /** Otherwise such a client could fill the node's memory with errors. */
    @Test
    void errors_thatTheClientDoesNotRead_keepTheirCallsOpen() throws Exception {
        try (RawHttp2 client = connect()) {
            for (int call = 0; call < 200; call++) {
                client.call(2 * call + 1, PUT, put("fail at length"));
            }
            client.call(401, PUT, put("wait")).flush();
            await().until(() -> WAITING.size() == 1);

            assertThat(port.metric("lockstep_open_calls")).isGreaterThan(20);
        }
    }

    @Test
    @Tag("full")
    void timeout_ofTheClient_limitsTheCall() throws Exception {
        try (RawHttp2 client = connect()) {
            client.headers(1, RawHttp2.headersOf(PUT).add("grpc-timeout", "300m"))
                    .data(1, RawHttp2.framed(put("wait")), true)
                    .flush();
            await().until(() -> WAITING.size() == 1);

            assertThat(WAITING.get(0).deadlineNanos() - System.nanoTime()).isLessThan(300_000_000L);
        }
    }
}
