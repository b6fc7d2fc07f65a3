package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.KVGrpc;
import io.lockstep.node.rpc.http.HttpAccessConfig;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The requests that a browser sends for a web page, which name the page's origin. */
@Tag("full")
class OriginsTest {
    private static final String OURS = "https://ours.example";
    private static final String OTHER = "https://other.example";
    private static final String PUT = "{\"key\":\"aw==\"}";
    private static final String ALLOW_ORIGIN = "access-control-allow-origin";

    private static TestPort allowing(String origin) throws IOException {
        return new TestPort(new HttpAccessConfig(List.of(origin), List.of(), true, false));
    }

    @Test
    void origin_asCopiedFromTheAddressBar_isAllowed() throws Exception {
        try (TestPort port = allowing(OURS + ":443/")) {
            assertThat(port.send("POST", "/v3/kv/put", PUT, "Origin", OURS).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void byDefault_everyOriginIsRefused_andNothingIsWritten() throws Exception {
        try (TestPort port = new TestPort()) {
            for (String origin : List.of(OTHER, "null", "http://127.0.0.1:1", "http://localhost:1")) {
                HttpResponse<String> response = port.send("POST", "/v3/kv/put", PUT, "Origin", origin);

                assertThat(response.statusCode()).isEqualTo(403);
                assertThat(response.body())
                        .isEqualTo("403 Forbidden: the origin \"" + origin + "\" is not allowed: add it to --cors\n");
                assertThat(response.headers().firstValue(ALLOW_ORIGIN)).isEmpty();
            }
            assertThat(port.node.proposed).isEmpty();

            HttpResponse<String> noPage = port.post("/v3/kv/put", PUT);
            assertThat(noPage.statusCode()).isEqualTo(200);
            assertThat(noPage.headers().firstValue(ALLOW_ORIGIN)).isEmpty();
        }
    }

    @Test
    void ownTargetAsTheOrigin_isAllowedUnlessDnsRebindingCanCauseIt() throws Exception {
        try (TestPort port = new TestPort()) {
            for (String host : List.of("10.0.0.1:2379", "[::1]:2379", "localhost:2379")) {
                assertThat(openWebSocket(port, host, "http://" + host)).startsWith("HTTP/1.1 101");
            }
            for (String host : List.of("other.example:2379", "10.0.0.1.example:2379", "localhost.example")) {
                assertThat(openWebSocket(port, host, "http://" + host)).startsWith("HTTP/1.1 403");
            }
        }
    }

    @Test
    void unlistedOrigin_isRefusedOnEveryPathAndProtocol() throws Exception {
        try (TestPort port = allowing(OURS)) {
            assertThat(status(port, "POST", "/v3/watch")).isEqualTo(403);
            assertThat(status(port, "OPTIONS", "/v3/kv/put")).isEqualTo(403);
            assertThat(status(port, "GET", "/metrics")).isEqualTo(403);
            assertThat(status(port, "PUT", "/config/local/log")).isEqualTo(403);
            assertThat(openWebSocket(port, OTHER)).startsWith("HTTP/1.1 403");
            assertThat(grpcPut(port, OTHER).fields).containsEntry(":status", "403");
            assertThat(port.node.proposed).isEmpty();
        }
    }

    @Test
    void listedOrigin_mayCall_andReadTheResponses() throws Exception {
        try (TestPort port = allowing(OURS)) {
            HttpHeaders preflight =
                    port.send("OPTIONS", "/v3/writes/add", "", "Origin", OURS).headers();
            assertThat(preflight.firstValue("access-control-allow-headers").orElseThrow())
                    .contains("authorization", "lockstep-request-id", "lockstep-max-staleness");
            assertThat(preflight.firstValue("access-control-expose-headers").orElseThrow())
                    .contains("lockstep-served");
            assertThat(preflight.firstValue("vary")).hasValue("origin");

            for (String path : List.of("/v3/kv/put", "/v3/lease/keepalive")) {
                HttpResponse<String> response = port.send("POST", path, PUT, "Origin", OURS);
                assertThat(response.statusCode()).isEqualTo(200);
                assertThat(response.headers().firstValue(ALLOW_ORIGIN)).hasValue(OURS);
            }
            assertThat(openWebSocket(port, OURS)).startsWith("HTTP/1.1 101");
            assertThat(grpcPut(port, OURS).fields).containsEntry("grpc-status", "0");
        }
    }

    @Test
    void asterisk_allowsEveryOrigin_asInEtcd() throws Exception {
        try (TestPort port = allowing("*")) {
            HttpResponse<String> response = port.send("POST", "/v3/kv/put", PUT, "Origin", OTHER);

            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue(ALLOW_ORIGIN)).hasValue("*");
            assertThat(response.headers().firstValue("access-control-allow-methods"))
                    .hasValue("POST, GET, OPTIONS, PUT, DELETE");
            assertThat(status(port, "OPTIONS", "/v3/kv/range")).isEqualTo(200);
            assertThat(openWebSocket(port, OTHER)).startsWith("HTTP/1.1 101");
        }
    }

    private static int status(TestPort port, String method, String path) throws Exception {
        return port.send(method, path, "", "Origin", OTHER).statusCode();
    }

    private static String openWebSocket(TestPort port, String origin) throws IOException {
        return openWebSocket(port, "localhost", origin);
    }

    /** Returns the status line of the response. */
    private static String openWebSocket(TestPort port, String host, String origin) throws IOException {
        String request = "GET /v3/watch HTTP/1.1\r\nHost: " + host + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nOrigin: " + origin
                + "\r\n\r\n";
        try (Socket socket = port.connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    private static RawHttp2.Response grpcPut(TestPort port, String origin) throws IOException {
        try (RawHttp2 client = new RawHttp2(port, new Http2Settings())) {
            return client.headers(1, RawHttp2.headersOf(KVGrpc.getPutMethod()).set("origin", origin))
                    .data(1, RawHttp2.framed(putRequest("k")), true)
                    .answer(1);
        }
    }
}
