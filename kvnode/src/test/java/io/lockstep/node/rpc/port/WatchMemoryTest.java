package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.WatchCancelRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.serve.watch.WatchStats;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.KeyChange;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory of watches and their events, on real connections. */
@Tag("full")
class WatchMemoryTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final String JSON_WATCH = "{\"create_request\":{\"key\":\"aw==\"}}";
    private static final ByteString LARGE = ByteString.copyFromUtf8("abcde".repeat(100_000));
    private static final RpcLimits LIMITS = TestLimits.DEFAULTS.with(
            new RpcLimits.Streams(1000, Duration.ofSeconds(3), Duration.ofMinutes(5), 100_000));

    @AutoClose
    private final TestPort port = new TestPort(LIMITS, HttpLimits.of(LIMITS));

    WatchMemoryTest() throws IOException {}

    @Test
    void halfSentRequests_beyondTheirMemory_areReset_andOthersAreServed() throws Exception {
        byte[] request = RawHttp2.framed(watch(LARGE));
        try (RawHttp2 greedy = new RawHttp2(port, new Http2Settings())) {
            for (int stream = 1; stream < 140; stream += 2) {
                sendMostOf(request, greedy, stream);
            }
            assertThat(greedy.answer(139).fields).containsEntry("reset", "7");
            assertThat(greedy.soFar(1).ended).isFalse();
            Client modest = new Client(port.channel());
            modest.ask(watch(LARGE.substring(0, 40_000)));
            awaitStats(stats -> stats.watchers() == 1);

            sendMostOf(request, greedy.reset(1), 141);
            greedy.ping().await(Http2FrameTypes.PING);
            assertThat(greedy.soFar(141).ended).isFalse();

            greedy.headers(143, RawHttp2.headersOf(WatchGrpc.getWatchMethod()));
            greedy.data(143, RawHttp2.framed(watch(KEY)), false).await(Http2FrameTypes.DATA);
            sendMostOfBody(RawHttp2.framed(watch(LARGE.concat(LARGE))), greedy, 143);
            assertThat(greedy.answer(143).fields).as("a stream that has run").containsEntry("grpc-status", "14");
        }
    }

    private static void sendMostOf(byte[] request, RawHttp2 client, int stream) throws IOException {
        client.headers(stream, RawHttp2.headersOf(WatchGrpc.getWatchMethod()));
        sendMostOfBody(request, client, stream);
    }

    private static void sendMostOfBody(byte[] request, RawHttp2 client, int stream) throws IOException {
        for (int end = 16_000; end < request.length; end += 16_000) {
            client.data(stream, Arrays.copyOfRange(request, end - 16_000, end), false);
        }
    }

    @Test
    void largeEvent_forManyStalledStreams_isHeldOnceUntilTheyClose() throws Exception {
        try (RawHttp2 stalled = new RawHttp2(port, new Http2Settings())) {
            for (int i = 0; i < 100; i++) {
                stalled.call(1 + 2 * i, WatchGrpc.getWatchMethod(), watch(KEY)).flush();
            }
            Client reading = new Client(port.channel());
            reading.ask(watch(KEY));
            awaitStats(stats -> stats.watchers() == 101);

            port.node.putWatched(KEY, LARGE);

            assertThat(reading.next().getEvents(0).getKv().getValue()).isEqualTo(LARGE);
            awaitStats(stats -> stats.eventCount() == 101);
            assertThat(port.node.watches.stats().unsentBytes()).isBetween(500_000L, 501_000L);
        }
        awaitStats(stats -> stats.unsentBytes() == 0);
    }

    @Test
    void busyKey_forAThousandStalledStreams_isHeldOnce() throws Exception {
        try (TestPort usual = new TestPort();
                RawHttp2 stalled = new RawHttp2(usual, new Http2Settings().initialWindowSize(100))) {
            for (int i = 0; i < 1000; i++) {
                stalled.call(1 + 2 * i, WatchGrpc.getWatchMethod(), watch(KEY)).flush();
            }
            awaitStats(usual, stats -> stats.watchers() == 1000);

            usual.node.watches.onChanges(revisions(2000));

            awaitStats(usual, stats -> stats.eventCount() == 1000 * 2000);
            assertThat(usual.node.watches.stats().unsentBytes()).isBetween(2000 * 60L, 2000 * 100L);
        }
    }

    @Test
    void revisionsOfOneBatch_overEachTransport_haveAResponseEach() throws Exception {
        List<Client> clients = List.of(new Client(port.channel()), new Client(port.port.channel()));
        for (Client client : clients) {
            client.ask(watch(KEY));
        }
        try (Socket socket = port.connect()) {
            Iterator<String> lines =
                    watchAsJson(socket).filter(line -> line.contains("events")).iterator();
            awaitStats(stats -> stats.watchers() == 3);

            port.node.watches.onChanges(revisions(300));

            for (long revision = 2; revision <= 301; revision++) {
                for (WatchResponse response :
                        List.of(clients.get(0).next(), clients.get(1).next(), parse(lines.next()))) {
                    assertThat(response.getHeader().getRevision()).isEqualTo(revision);
                    assertThat(response.getEventsList())
                            .extracting(event -> event.getKv().getModRevision())
                            .containsExactly(revision);
                }
            }
        }
    }

    private static AppliedChanges revisions(int count) {
        KeyValue.Builder put = KeyValue.newBuilder().setKey(KEY);
        List<KeyChange> changes = LongStream.rangeClosed(2, 1 + count)
                .mapToObj(revision -> new KeyChange(
                        revision, KEY, put.setModRevision(revision).build(), null))
                .toList();
        return new AppliedChanges(1, 1 + count, changes);
    }

    private static Stream<String> watchAsJson(Socket socket) throws IOException {
        TestPort.write(
                socket,
                "POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: " + JSON_WATCH.length() + "\r\n\r\n"
                        + JSON_WATCH);
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)).lines();
    }

    @Test
    void largeEvent_asJson_isOneChunk() throws Exception {
        try (Socket socket = port.connect()) {
            Stream<String> response = watchAsJson(socket);
            awaitStats(stats -> stats.watchers() == 1);
            port.node.putWatched(KEY, LARGE);

            List<String> lines = response.dropWhile(line -> !line.contains("created"))
                    .skip(2)
                    .limit(3)
                    .toList();

            assertThat(Integer.parseInt(lines.get(0), 16))
                    .isEqualTo(lines.get(1).length() + 1);
            assertThat(valueIn(lines.get(1))).isEqualTo(LARGE);
            assertThat(lines.get(2)).isEmpty();
        }
    }

    @Test
    void largeEvent_overAWebSocket_isOneMessage() throws Exception {
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            private final StringBuilder text = new StringBuilder();

            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
                text.append(part);
                if (last) {
                    messages.add(text.toString());
                    text.setLength(0);
                }
                return WebSocket.Listener.super.onText(socket, part, last);
            }
        };
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + port.address().getPort() + "/v3/watch"), listener)
                .join();
        socket.sendText(JSON_WATCH, true).join();
        assertThat(messages.poll(1, TimeUnit.MINUTES)).contains("created");

        port.node.putWatched(KEY, LARGE);

        assertThat(valueIn(messages.poll(1, TimeUnit.MINUTES))).isEqualTo(LARGE);
        socket.abort();
    }

    @Test
    void leakedWatches_areRefusedUntilOneEnds_andOtherClientsStillWatch() throws Exception {
        WatchRequest request = watch(LARGE.substring(0, 8000));
        Client leaking = new Client(port.channel());
        WatchRequest invalid = request.toBuilder()
                .setCreateRequest(request.getCreateRequest().toBuilder().setStartRevision(-1))
                .build();
        for (int i = 0; i < 10; i++) {
            assertThat(leaking.ask(invalid).getCanceled()).isTrue();
            assertThat(leaking.ask(request).getCanceled()).isFalse();
        }

        assertThat(leaking.ask(request).getCancelReason()).endsWith("desc = etcdserver: too many requests");
        assertThat(new Client(port.port.channel()).ask(watch(KEY)).getCanceled())
                .isFalse();
        leaking.ask(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                .build());
        assertThat(leaking.ask(request).getCanceled()).isFalse();
    }

    @Test
    void discardedStream_endsForItsService_andIsUnavailableToItsClient() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        StreamRpc.Handler<WatchRequest, WatchResponse> discarding = call -> new StreamListener<>() {
            @Override
            public CompletableFuture<?> onRequest(WatchRequest request) {
                if (request.hasCreateRequest()) {
                    call.send(WatchResponse.getDefaultInstance());
                } else {
                    call.backlog().discard();
                }
                return StreamRpc.DONE;
            }

            @Override
            public void onEnd() {
                ended.countDown();
            }
        };
        RpcDefinition rpc =
                new StreamRpc<>(WatchGrpc.getWatchMethod(), AccessRule.KEYS, JsonPaths.json("watch"), 1, discarding);
        try (TestPort other = new TestPort(LIMITS, new RpcMethodTable(List.of(rpc)))) {
            Client client = new Client(other.channel());
            client.ask(watch(KEY));
            client.call.sendMessage(WatchRequest.getDefaultInstance());

            assertThat(client.status.get(1, TimeUnit.MINUTES).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();

            try (RawHttp2 stalled = new RawHttp2(other, new Http2Settings().initialWindowSize(3))) {
                stalled.headers(1, RawHttp2.headersOf(WatchGrpc.getWatchMethod()));
                stalled.data(1, RawHttp2.framed(watch(KEY)), false).await(Http2FrameTypes.DATA);
                stalled.data(1, RawHttp2.framed(WatchRequest.getDefaultInstance()), false);
                assertThat(stalled.answer(1).fields)
                        .as("in the middle of a message")
                        .containsEntry("grpc-status", "14");
            }
        }
    }

    private static ByteString valueIn(String line) throws IOException {
        return parse(line).getEvents(0).getKv().getValue();
    }

    private static WatchResponse parse(String line) throws IOException {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        JsonFormat.parser().merge(line.substring("{\"result\":".length(), line.length() - 1), response);
        return response.build();
    }

    private void awaitStats(Predicate<WatchStats> condition) {
        awaitStats(port, condition);
    }

    private static void awaitStats(TestPort port, Predicate<WatchStats> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(port.node.watches::stats, condition);
    }

    private static WatchRequest watch(ByteString key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                .build();
    }

    private static final class Client extends ClientCall.Listener<WatchResponse> {
        final ClientCall<WatchRequest, WatchResponse> call;
        final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> status = new CompletableFuture<>();

        Client(Channel channel) {
            call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(1000);
        }

        WatchResponse ask(WatchRequest request) throws InterruptedException {
            call.sendMessage(request);
            return next();
        }

        WatchResponse next() throws InterruptedException {
            return responses.poll(1, TimeUnit.MINUTES);
        }

        @Override
        public void onMessage(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onClose(Status closed, Metadata trailers) {
            status.complete(closed);
        }
    }
}
