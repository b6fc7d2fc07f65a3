package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.rpc.EchoStream;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.port.RawHttp2.Response;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages and the gateway on a connection that gRPC uses too, as behind a reverse proxy. */
@Tag("tls")
class PagesOverHttp2Test {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final RpcLimits LIMITS = TestLimits.DEFAULTS;
    private static final String KEEP_ALIVE = "/v3/lease/keepalive";
    private static final PutRequest PUT = putRequest("k");

    private static Http2Headers request(String method, String path) {
        return RawHttp2.headersOf(KVGrpc.getPutMethod())
                .method(method)
                .path(path)
                .set("content-type", "application/json");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static RawHttp2 connect(TestPort port) throws IOException {
        return new RawHttp2(port, new Http2Settings());
    }

    private static HttpLimits within(Duration requestTimeout) {
        HttpLimits usual = HttpLimits.of(LIMITS);
        return new HttpLimits(
                TIMEOUT,
                requestTimeout,
                usual.idleTimeout(),
                usual.maxRequestLineBytes(),
                usual.maxHeaderBytes(),
                usual.maxBodyBytes(),
                usual.maxHeldBytes());
    }

    private static HttpClient proxy(TestCa ca) throws Exception {
        return HttpClient.newBuilder()
                .sslContext(new TestClient(ca, null).context())
                .build();
    }

    private static HttpRequest.Builder post(TestPort port, String path, byte[] body) {
        return HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + port.address().getPort() + path))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    }

    @Test
    @Tag("full")
    void proxy_thatOffersBothProtocols_getsHttp2ForGrpcAndTheGateway(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa("ca");
        ClientTls tls = new ClientTls(folder.resolve("crt"), folder.resolve("key"), Optional.empty());
        ca.issue("server").writeTo(tls.certificate(), tls.key());
        try (TestPort port = new TestPort(new FakeNode(), LIMITS, HttpLimits.of(LIMITS), Optional.of(tls))) {
            HttpClient proxy = proxy(ca);
            String large = "{\"key\":\"aw==\",\"value\":\"" + "A".repeat(200_000) + "\"}";
            HttpResponse<String> json =
                    proxy.send(post(port, "/v3/kv/put", bytes(large)).build(), HttpResponse.BodyHandlers.ofString());
            HttpResponse<Void> grpc = proxy.send(
                    post(port, "/etcdserverpb.KV/Put", RawHttp2.framed(PUT))
                            .header("content-type", "application/grpc")
                            .build(),
                    HttpResponse.BodyHandlers.discarding());

            assertThat(json.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(json.body()).contains("\"revision\":\"2\"");
            assertThat(grpc.statusCode()).isEqualTo(200);
            assertThat(grpc.headers().firstValue("content-type")).hasValue("application/grpc");
        }
    }

    @Test
    void pagesAndGrpc_onOneConnection_areAnsweredSideBySide() throws Exception {
        try (TestPort port = new TestPort();
                RawHttp2 client = connect(port)) {
            client.headers(1, request("GET", "/version"))
                    .call(3, KVGrpc.getPutMethod(), PUT)
                    .headers(5, request("GET", "/nothing"))
                    .data(5, new byte[0], true)
                    .data(1, new byte[0], true);

            assertThat(client.answer(1).data.toStringUtf8()).contains("etcdserver");
            assertThat(client.answer(3).fields).containsEntry("grpc-status", "0");
            assertThat(client.answer(5).fields).containsEntry(":status", "404");
        }
    }

    @Test
    void stream_isAnsweredAsItComes_andEndsWithAReset() throws Exception {
        EchoStream echo = new EchoStream();
        try (TestPort port = new TestPort(LIMITS, echo.table());
                RawHttp2 client = connect(port)) {
            client.headers(1, request("POST", KEEP_ALIVE)).data(1, bytes("{\"ID\":7}{\"ID\":"), false);
            assertThat(client.await(Http2FrameTypes.DATA).payload().toStringUtf8())
                    .isEqualTo("{\"result\":{\"ID\":\"7\"}}\n");
            assertThat(client.data(1, bytes("8}"), false)
                            .await(Http2FrameTypes.DATA)
                            .payload()
                            .toStringUtf8())
                    .contains("\"8\"");

            client.reset(1).flush();
            await().atMost(TIMEOUT).until(() -> echo.ended.get() == 1);
        }
    }

    @Test
    @Tag("full")
    void stream_whoseClientReadsLate_losesNothing() throws Exception {
        int objects = 8_000;
        try (TestPort port = new TestPort(LIMITS, new EchoStream().table());
                RawHttp2 client = new RawHttp2(port, new Http2Settings().initialWindowSize(1))) {
            client.headers(1, request("POST", KEEP_ALIVE));
            for (int sent = 0; sent < objects; sent += 1_000) {
                client.data(1, bytes("{\"ID\":7}".repeat(1_000)), sent + 1_000 == objects);
            }
            client.await(Http2FrameTypes.DATA);

            Response response = client.allow(0, 1 << 24).allow(1, 1 << 24).answer(1);

            assertThat(response.data.toStringUtf8().lines()).hasSize(objects);
            await().atMost(TIMEOUT).until(() -> port.metric("lockstep_http_held_bytes") == 0);
        }
    }

    @Test
    void request_thatIsNotWholeInTime_isRefusedAndLeavesTheConnectionOpen() throws Exception {
        try (TestPort port = new TestPort(LIMITS, within(Duration.ofMillis(50)));
                RawHttp2 client = connect(port)) {
            assertThat(client.headers(1, request("POST", "/v3/kv/put")).answer(1).fields)
                    .containsEntry(":status", "408");

            assertThat(client.call(3, KVGrpc.getPutMethod(), PUT).answer(3).fields)
                    .containsEntry("grpc-status", "0");
        }
    }

    /** Leaves that many requests unfinished, and returns the next stream once the port has them all. */
    private static int open(RawHttp2 client, Http2Headers request, int count) throws IOException {
        int stream = 1;
        for (int opened = 1; opened <= count; opened++) {
            client.headers(stream, request);
            stream += 2;
            if (opened % 250 == 0) {
                client.call(stream, KVGrpc.getPutMethod(), PUT).answer(stream);
                stream += 2;
            }
        }
        return stream;
    }

    @Test
    @Tag("full")
    void streams_beyondTheLimitOfAllConnections_areRefusedUntilOneEnds() throws Exception {
        Http2Headers version = request("GET", "/version");
        try (TestPort port = new TestPort(LIMITS, within(Duration.ofHours(1)));
                RawHttp2 one = connect(port);
                RawHttp2 other = connect(port)) {
            int next = open(one, version, 5_000);
            open(other, version, 5_000);

            assertThat(one.headers(next, version).answer(next).fields)
                    .containsEntry("reset", Long.toString(Http2Error.REFUSED_STREAM.code()));

            one.reset(1).headers(next + 2, version).data(next + 2, new byte[0], true);
            assertThat(one.answer(next + 2).fields).containsEntry(":status", "200");
        }
    }
}
