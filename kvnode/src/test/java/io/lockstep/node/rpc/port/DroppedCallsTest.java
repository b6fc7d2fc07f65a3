package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.node.rpc.EchoStream;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call that this node gives up must never end with CANCEL, after which etcd's Go client repeats even a write. */
class DroppedCallsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(KEY).setPrevKv(true).build();
    private static final int VALUE_BYTES = 200_000;

    private static RawHttp2 clientThatReadsLittle(TestPort port) throws IOException {
        return new RawHttp2(port, new Http2Settings().initialWindowSize(100));
    }

    private static TestPort portWithALargeValue() throws IOException {
        TestPort port = new TestPort();
        KVGrpc.newBlockingStub(port.channel())
                .put(PUT.toBuilder()
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                        .build());
        return port;
    }

    /** A request in two frames leaves the fast path. */
    private static void sendThroughGrpc(RawHttp2 client, MethodDescriptor<?, ?> method, byte[] request)
            throws IOException {
        client.headers(1, RawHttp2.headersOf(method))
                .data(1, Arrays.copyOf(request, 1), false)
                .data(1, Arrays.copyOfRange(request, 1, request.length), true)
                .flush();
    }

    private static RawHttp2.Response afterTheTimeForReading(TestPort port, RawHttp2 client) throws IOException {
        client.await(Http2FrameTypes.DATA);
        client.ping().await(Http2FrameTypes.PING);
        port.skip(Duration.ofHours(1));
        return client.answer(1);
    }

    private static String code(Http2Error error) {
        return Long.toString(error.code());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void write_whoseResponseIsNotRead_endsAsInternal(boolean onFastPath) throws IOException {
        try (TestPort port = portWithALargeValue();
                RawHttp2 client = clientThatReadsLittle(port)) {
            if (onFastPath) {
                client.call(1, KVGrpc.getPutMethod(), PUT);
            } else {
                sendThroughGrpc(client, KVGrpc.getPutMethod(), RawHttp2.framed(PUT));
            }

            RawHttp2.Response response = afterTheTimeForReading(port, client);

            assertThat(response.fields).containsEntry("grpc-status", "13");
            assertThat(response.fields.get("grpc-message")).endsWith("the call may have taken effect");
        }
    }

    @Test
    void range_whoseResponseIsNotRead_endsSoThatItIsRepeated() throws IOException {
        try (TestPort port = portWithALargeValue();
                RawHttp2 client = clientThatReadsLittle(port)) {
            client.call(
                    1,
                    KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(KEY).build());

            assertThat(afterTheTimeForReading(port, client).fields)
                    .containsEntry("reset", code(Http2Error.REFUSED_STREAM));
        }
    }

    /** The frames that wait for the socket would keep the dropped responses in memory, where no budget counts them. */
    @Test
    @Tag("full")
    void responses_thatWaitForTheSocketOfAStalledClient_closeItsConnection() throws Exception {
        try (TestPort port = portWithALargeValue();
                RawHttp2 client = new RawHttp2(port, new Http2Settings().initialWindowSize(1 << 30))) {
            client.allow(0, 1 << 30);
            for (int stream = 1; stream < 200; stream += 2) {
                client.call(
                        stream,
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(KEY).build());
            }
            client.flush();

            await().atMost(Duration.ofSeconds(60))
                    .during(Duration.ofSeconds(3))
                    .until(() -> port.metric("lockstep_held_answer_bytes") > VALUE_BYTES);
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                for (int tick = 0; tick < 30; tick++) {
                    port.port.onTick(System.nanoTime());
                }
                port.skip(Duration.ofHours(1));
                return port.metric("lockstep_open_calls") == 0;
            });

            assertThatThrownBy(() -> client.await(Http2FrameTypes.RST_STREAM))
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @Test
    void write_inProgressWhenTheNodeStops_endsAsInternal() throws IOException {
        try (TestPort port = new TestPort();
                RawHttp2 client = clientThatReadsLittle(port)) {
            port.node.silent = true;
            sendThroughGrpc(client, KVGrpc.getPutMethod(), RawHttp2.framed(PUT));
            awaitUnansweredCall(port);

            port.port.abandon();

            client.await(Http2FrameTypes.RST_STREAM);
            assertThat(client.soFar(1).fields).containsEntry("reset", code(Http2Error.INTERNAL_ERROR));
        }
    }

    @Test
    void stream_thatIsStuckWhenTheNodeStops_endsSoThatItIsOpenedAgain() throws IOException {
        try (TestPort port = portWithLongSnapshots();
                RawHttp2 client = clientThatReadsLittle(port)) {
            client.call(1, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance())
                    .await(Http2FrameTypes.DATA);

            port.port.abandon();

            client.await(Http2FrameTypes.RST_STREAM);
            assertThat(client.soFar(1).fields).containsEntry("reset", code(Http2Error.REFUSED_STREAM));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("full")
    void finiteStream_whenThePortCloses_getsTheTimeToFinish(boolean isList) throws Exception {
        try (TestPort port = isList ? portWithALargeValue() : portWithLongSnapshots();
                RawHttp2 client = clientThatReadsLittle(port)) {
            if (isList) {
                client.call(
                        1,
                        KVGrpc.getRangeStreamMethod(),
                        RangeRequest.newBuilder().setKey(KEY).build());
            } else {
                client.call(1, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
            }
            client.await(Http2FrameTypes.DATA);

            CompletableFuture<Void> closed = CompletableFuture.runAsync(port.port::close);
            client.await(Http2FrameTypes.GO_AWAY);
            client.allow(0, 8 << 20).allow(1, 8 << 20);
            client.await(Http2FrameTypes.HEADERS);

            assertThat(client.soFar(1).fields).containsEntry("grpc-status", "0");
            closed.get();
        }
    }

    @Test
    @Tag("full")
    void jsonCall_whenThePortCloses_getsItsResponse_whileAnIdleConnectionEnds() throws Exception {
        try (TestPort port = new TestPort();
                Socket busy = port.connect();
                Socket idle = port.connect()) {
            TestPort.write(idle, "GET /version HTTP/1.1\r\nHost: a\r\n\r\n");
            assertThat(idle.getInputStream().read()).isEqualTo('H');
            port.node.silent = true;
            TestPort.write(
                    busy, "POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nContent-Length: 14\r\n\r\n{\"key\":\"aw==\"}");
            awaitUnansweredCall(port);

            CompletableFuture<Void> closed = CompletableFuture.runAsync(port.port::close);
            TestPort.readAll(idle);
            port.node.unanswered.get(0).complete(null);

            assertThat(TestPort.readAll(busy)).startsWith("HTTP/1.1 200").contains("connection: close");
            closed.get();
        }
    }

    private static void awaitUnansweredCall(TestPort port) {
        await().until(() -> {
            synchronized (port.node) {
                return !port.node.unanswered.isEmpty();
            }
        });
    }

    private static TestPort portWithLongSnapshots() throws IOException {
        EchoStream streams = new EchoStream();
        streams.answerSnapshotsWith(32);
        return new TestPort(TestPort.LIMITS, streams.table());
    }
}
