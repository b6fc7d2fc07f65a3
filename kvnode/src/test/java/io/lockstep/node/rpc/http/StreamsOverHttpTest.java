package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.rpc.EchoStream;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.port.TestPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams over the JSON gateway, byte for byte where etcd's responses are known. */
@Tag("full")
class StreamsOverHttpTest {
    private final EchoStream echo = new EchoStream();
    private TestPort port;

    @BeforeEach
    void start() throws IOException {
        port = new TestPort(TestLimits.DEFAULTS.withElectionTimeout(Duration.ofMillis(100)), echo.table());
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void objectsOneBehindTheOther_areAnsweredWithALineEach() throws Exception {
        var response = port.post("/v3/lease/keepalive", "{\"ID\":\"7\"}{\"ID\":8}\n {\"ID\":\"9\"} ");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body())
                .isEqualTo("{\"result\":{\"ID\":\"7\"}}\n{\"result\":{\"ID\":\"8\"}}\n{\"result\":{\"ID\":\"9\"}}\n");
        assertThat(response.headers().firstValue("content-type")).hasValue("application/json");
    }

    @Test
    void body_comingInPieces_isAnsweredAsItComes() throws IOException {
        try (Socket socket = port.connect()) {
            write(socket, "POST /v3/lease/keepalive HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            chunk(socket, "{\"I");
            chunk(socket, "D\":\"7\"}{\"ID\":");
            String first = readUntil(socket, "{\"result\":{\"ID\":\"7\"}}\n");
            assertThat(first).startsWith("HTTP/1.1 200 OK").doesNotContain("\"8\"");

            chunk(socket, "\"8\"}");
            readUntil(socket, "{\"result\":{\"ID\":\"8\"}}\n");
            write(socket, "0\r\n\r\n");
            readUntil(socket, "0\r\n\r\n");

            // The connection is good for more.
            write(socket, "GET /version HTTP/1.1\r\nHost: x\r\n\r\n");
            readUntil(socket, "etcdserver");
        }
    }

    @Test
    void stringsWithBracesAndQuotes_doNotEndAnObject() throws Exception {
        assertThat(port.post("/v3/lease/keepalive", "{\"x\":\"}{\\\"}\\\\\",\"ID\":\"7\",\"y\":[{}]}{\"ID\":\"8\"}")
                        .body())
                .isEqualTo("{\"result\":{\"ID\":\"7\"}}\n{\"result\":{\"ID\":\"8\"}}\n");
    }

    @Test
    void oneRequestMethod_isServedFromOneObjectOrNone() throws Exception {
        String three = "{\"result\":{\"remaining_bytes\":\"7\"}}\n".repeat(3);

        assertThat(port.post("/v3/maintenance/snapshot", "{}").body()).isEqualTo(three);
        assertThat(port.post("/v3/maintenance/snapshot", "").body()).isEqualTo(three);
    }

    @Test
    void failureBeforeAnyResponse_hasItsHttpStatus() throws Exception {
        var response = port.post("/v3/lease/keepalive", "{\"ID\":\"13\"}");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).isEqualTo(error(5, "etcdserver: requested lease not found"));
    }

    @Test
    void failureBehindResponses_isALineOfItsOwn() throws Exception {
        var response = port.post("/v3/lease/keepalive", "{\"ID\":\"7\"}{\"ID\":\"13\"}{\"ID\":\"8\"}");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body())
                .isEqualTo("{\"result\":{\"ID\":\"7\"}}\n" + error(5, "etcdserver: requested lease not found"));
    }

    @Test
    void bodyThatIsNoRequest_isRefused() throws Exception {
        assertThat(port.post("/v3/lease/keepalive", "nonsense").body())
                .isEqualTo(error(3, "the body must be a sequence of JSON objects"));
        assertThat(port.post("/v3/lease/keepalive", "{\"ID\":zz}").statusCode()).isEqualTo(400);
        assertThat(port.post("/v3/lease/keepalive", "{\"ID\":\"7\"").body()).contains("the body ends within an object");
        assertThat(port.get("/v3/lease/keepalive").statusCode()).isEqualTo(405);
        Awaitility.await().until(() -> echo.ended.get() == 3);
    }

    @Test
    void metadataInHeaders_isLookedAt() throws Exception {
        port.node.leader = 0;
        Awaitility.await()
                .until(() -> port.send("POST", "/v3/lease/keepalive", "{}", "Grpc-Metadata-hasleader", "true")
                                .statusCode()
                        == 503);

        var response = port.send("POST", "/v3/lease/keepalive", "{\"ID\":\"7\"}", "Grpc-Metadata-hasleader", "true");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).isEqualTo(error(14, "etcdserver: no leader"));
    }

    @Test
    void stream_refusedBeforeItsBody_announcesThatTheConnectionCloses() throws IOException {
        port.node.leader = 0;
        Awaitility.await()
                .until(() -> port.send("POST", "/v3/lease/keepalive", "{}", "Grpc-Metadata-hasleader", "true")
                                .statusCode()
                        == 503);
        try (Socket socket = port.connect()) {
            write(
                    socket,
                    "POST /v3/lease/keepalive HTTP/1.1\r\nContent-Length: 2\r\nGrpc-Metadata-hasleader: true\r\n\r\n");

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 503")
                    .contains("\r\nconnection: close\r\n", error(14, "etcdserver: no leader"))
                    .endsWith("\r\n0\r\n\r\n");
        }
    }

    @Test
    void stream_failingAfterItsFirstResponseAndBeforeItsBodyEnds_keepsTheConnection() throws IOException {
        try (Socket socket = port.connect()) {
            write(socket, "POST /v3/lease/keepalive HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n");
            chunk(socket, "{\"ID\":\"7\"}");
            assertThat(readUntil(socket, "\"7\"}}\n")).doesNotContain("connection: close");
            chunk(socket, "{\"ID\":\"13\"}");
            readUntil(socket, "\r\n0\r\n\r\n");

            chunk(socket, "{\"ID\":\"8\"}");
            write(socket, "0\r\n\r\nGET /version HTTP/1.1\r\n\r\n");

            assertThat(readUntil(socket, "etcdserver"))
                    .startsWith("HTTP/1.1 200 OK")
                    .doesNotContain("result");
        }
    }

    @Test
    void timeLimit_ofTheClient_endsTheStream() throws Exception {
        echo.endWithClient = false;

        var response = port.send("POST", "/v3/lease/keepalive", "{\"ID\":\"7\"}", "Grpc-Timeout", "300m");

        assertThat(response.body()).isEqualTo("{\"result\":{\"ID\":\"7\"}}\n" + error(4, "context deadline exceeded"));
    }

    @Test
    void leaderLost_endsTheStreamThatAskedForOne() throws IOException {
        echo.endWithClient = false;
        try (Socket socket = port.connect()) {
            write(
                    socket,
                    "POST /v3/lease/keepalive HTTP/1.1\r\nContent-Length: 10\r\nGrpc-Metadata-hasleader: true\r\n\r\n"
                            + "{\"ID\":\"7\"}");
            readUntil(socket, "\"7\"}}\n");

            port.node.leader = 0;

            readUntil(socket, error(14, "etcdserver: no leader"));
        }
    }

    @Test
    void responses_notTaken_stopTheSender() throws IOException {
        echo.answerSnapshotsWith(1000);
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(64 * 1024);
            socket.connect(port.address());
            socket.setSoTimeout(10_000);
            write(socket, "POST /v3/maintenance/snapshot HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}");
            Awaitility.await().until(() -> echo.sent.get() > 0);

            Awaitility.await().during(Duration.ofMillis(300)).until(() -> echo.sent.get() < 800);

            drainUntil(socket, "\r\n0\r\n\r\n");
            assertThat(echo.sent).hasValue(1000);
        }
    }

    @Test
    void clientLeaving_endsTheStream() throws IOException {
        echo.endWithClient = false;
        try (Socket socket = port.connect()) {
            write(socket, "POST /v3/lease/keepalive HTTP/1.1\r\nContent-Length: 10\r\n\r\n{\"ID\":\"7\"}");
            readUntil(socket, "\"7\"}}\n");
        }

        Awaitility.await().until(() -> echo.ended.get() == 1);
    }

    @Test
    void requestsBehindAStream_waitForItsEnd() throws IOException {
        String stream = "POST /v3/lease/keepalive HTTP/1.1\r\nContent-Length: 10\r\n\r\n{\"ID\":\"7\"}";
        try (Socket socket = port.connect()) {
            write(
                    socket,
                    "GET /version HTTP/1.1\r\n\r\n" + stream + "GET /version HTTP/1.1\r\n\r\n" + stream
                            + "GET /nope HTTP/1.0\r\n\r\n");

            String all = readUntil(socket, "404 page not found");
            assertThat(all.split("HTTP/1.1 200 OK", -1)).hasSize(5);
            assertThat(all.split("etcdcluster", -1)).hasSize(3);
            assertThat(all.split("result", -1)).hasSize(3);
        }
    }

    @Test
    void requestsBehindAStream_areNotReadWhileItIsAnswered() throws Exception {
        echo.answerSnapshotsWith(2000);
        AtomicLong accepted = new AtomicLong();
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(64 * 1024);
            socket.setSendBufferSize(64 * 1024);
            socket.connect(port.address());
            socket.setSoTimeout(10_000);
            write(socket, "POST /v3/maintenance/snapshot HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}");
            String requests = "GET /version HTTP/1.1\r\n\r\n".repeat(1000);
            Thread client = new Thread(() -> {
                try {
                    while (true) {
                        write(socket, requests);
                        accepted.addAndGet(requests.length());
                    }
                } catch (IOException closed) {
                    // The test is over.
                }
            });
            client.start();

            socket.getInputStream().readNBytes(60 << 20);

            assertThat(accepted.get()).isLessThan(4 << 20);
            socket.close();
            client.join();
        }
    }

    /** The last line of a stream, in the JSON of etcd's releases and in that of Debian's builds at once. */
    private static String error(int grpcCode, String text) {
        String http = switch (grpcCode) {
            case 3 -> "\"http_code\":400,\"http_status\":\"Bad Request\"";
            case 4 -> "\"http_code\":504,\"http_status\":\"Gateway Timeout\"";
            case 5 -> "\"http_code\":404,\"http_status\":\"Not Found\"";
            default -> "\"http_code\":503,\"http_status\":\"Service Unavailable\"";
        };
        return "{\"error\":{\"grpc_code\":" + grpcCode + "," + http + ",\"code\":" + grpcCode + ",\"message\":\"" + text
                + "\"}}\n";
    }

    private static void drainUntil(Socket socket, String end) throws IOException {
        byte[] block = new byte[256 * 1024];
        String tail = "";
        while (!tail.endsWith(end)) {
            int read = socket.getInputStream().read(block);
            assertThat(read).isPositive();
            tail += new String(
                    block, Math.max(0, read - end.length()), Math.min(read, end.length()), StandardCharsets.US_ASCII);
            tail = tail.substring(Math.max(0, tail.length() - end.length()));
        }
    }

    private static void chunk(Socket socket, String text) throws IOException {
        write(socket, Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String readUntil(Socket socket, String end) throws IOException {
        InputStream in = socket.getInputStream();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] ending = end.getBytes(StandardCharsets.US_ASCII);
        byte[] window = new byte[ending.length];
        while (!java.util.Arrays.equals(window, ending)) {
            int b = in.read();
            if (b < 0) {
                throw new IOException("the connection ended after: " + all.toString(StandardCharsets.US_ASCII));
            }
            all.write(b);
            System.arraycopy(window, 1, window, 0, window.length - 1);
            window[window.length - 1] = (byte) b;
        }
        return all.toString(StandardCharsets.US_ASCII);
    }
}
