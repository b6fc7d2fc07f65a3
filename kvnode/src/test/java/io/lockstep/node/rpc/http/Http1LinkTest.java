package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.rpc.port.TestPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of an HTTP/1 connection, and its life. */
class Http1LinkTest {
    private static final HttpLimits SMALL = new HttpLimits(
            Duration.ofSeconds(20), Duration.ofMillis(400), Duration.ofMillis(400), 1024, 2048, 4096, 1 << 27);

    private TestPort port;

    @BeforeEach
    void start() throws IOException {
        port = new TestPort(TestPort.LIMITS, SMALL);
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void request_neverComplete_isCutOffThoughBytesKeepComing() throws Exception {
        try (Socket socket = port.connect()) {
            TestPort.write(socket, "GET /version HTTP/1.1\r\nX-Slow: ");
            long begun = System.nanoTime();
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(50))
                    .atMost(Duration.ofSeconds(8))
                    .until(() -> {
                        try {
                            TestPort.write(socket, "a");
                            return socket.getInputStream().available() < 0 || isClosed(socket);
                        } catch (SocketException closed) {
                            return true;
                        }
                    });
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(8));
        }
    }

    @Test
    void objectOfAStream_neverComplete_isCutOff() throws IOException {
        String stream = "POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n";
        assertThat(talk(stream + "{\"create_request\":")).as("the first one").doesNotContain("result");
        assertThat(talk(stream + "{\"create_request\":{\"key\":\"aw==\"}}{\"create_"))
                .as("one behind others")
                .contains("\"created\":true");
    }

    @Test
    @Tag("full")
    void bodyOfAnEndedStream_neverComplete_isCutOffWithoutASecondResponse() throws IOException {
        String watch = "{\"create_request\":{\"key\":\"aw==\"}}";

        assertThat(talk("POST /v3/watch HTTP/1.1\r\nHost: x\r\nGrpc-Timeout: 2S\r\nContent-Length: 1000\r\n\r\n"
                        + watch))
                .contains("\"created\":true", "deadline exceeded")
                .containsOnlyOnce("HTTP/1.1");
    }

    @Test
    void stream_withoutAnObjectUnderWay_stays() throws IOException {
        try (Socket socket = port.connect()) {
            socket.setSoTimeout((int) SMALL.requestTimeout().multipliedBy(3).toMillis());
            TestPort.write(
                    socket,
                    "POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n"
                            + "{\"create_request\":{\"key\":\"aw==\"}}");
            assertThatThrownBy(() -> TestPort.readAll(socket)).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void connection_idleAfterAResponse_isClosed() throws IOException {
        try (Socket socket = port.connect()) {
            TestPort.write(socket, "GET /version HTTP/1.1\r\nHost: x\r\n\r\n");

            assertThat(TestPort.readAll(socket)).startsWith("HTTP/1.1 200 OK").doesNotContain("connection: close");
        }
    }

    @Test
    void firstLineHeadersOrBody_tooLong_areRefusedByName() throws IOException {
        assertThat(talk("GET /" + "a".repeat(2000) + " HTTP/1.1\r\nHost: x\r\n\r\n"))
                .startsWith("HTTP/1.1 414 ");
        assertThat(talk("GET /version HTTP/1.1\r\nX: " + "a".repeat(4000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431 ");
        assertThat(talk("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 5000\r\n\r\n" + "a".repeat(5000)))
                .startsWith("HTTP/1.1 413 ");
        assertThat(talk("POST /v3/kv/put HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1388\r\n" + "a".repeat(5000)
                        + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 413 ");
        assertThat(talk("GET /version NOT-HTTP\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void requests_pipelined_areAnsweredInOrder() throws IOException {
        String get = " HTTP/1.1\r\nHost: x\r\n\r\n";
        String responses = talk("GET /metrics" + get + "GET /version" + get + "GET /health" + get + "GET /nope" + get);

        int metrics = responses.indexOf("etcd_server_has_leader");
        int version = responses.indexOf("etcdcluster\":");
        int health = responses.indexOf("{\"health\"");
        int nope = responses.indexOf("404 page not found");
        assertThat(metrics).isPositive().isLessThan(version);
        assertThat(health).isGreaterThan(version).isLessThan(nope);
    }

    @Test
    void client_leavingBeforeTheResponse_cancelsItsCall() throws IOException {
        port.node.silent = true;
        try (Socket socket = port.connect()) {
            TestPort.write(socket, "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"Zm9v\"}");
            Awaitility.await().until(() -> port.node.unanswered.size() == 1);
        }

        Awaitility.await().until(() -> port.node.unanswered.get(0).isCancelled());
    }

    @Test
    void connectionClose_asked_isObeyed() throws IOException {
        try (Socket socket = port.connect()) {
            TestPort.write(socket, "GET /version HTTP/1.0\r\n\r\n");

            assertThat(TestPort.readAll(socket)).contains("etcdserver");
        }
    }

    @Test
    void expectContinue_isAnsweredFirst() throws IOException {
        // With the usual limits, because the request takes two steps.
        try (TestPort usual = new TestPort();
                Socket socket = usual.connect()) {
            TestPort.write(socket, "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\nExpect: 100-continue\r\n\r\n");
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));

            assertThat(in.readLine()).isEqualTo("HTTP/1.1 100 Continue");
            TestPort.write(socket, "{\"key\":\"Zm9v\"}");
            assertThat(in.readLine()).isEmpty();
            assertThat(in.readLine()).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    @Test
    void close_withAnOpenConnection_endsIt() throws IOException {
        try (TestPort other = new TestPort();
                Socket socket = other.connect()) {
            TestPort.write(socket, "GET /version HTTP/1.1\r\nHost: x\r\n\r\n");
            assertThat(socket.getInputStream().read()).isEqualTo('H');

            other.port.close();

            assertThat(TestPort.readAll(socket)).contains("etcdserver");
        }
    }

    private String talk(String request) throws IOException {
        try (Socket socket = port.connect()) {
            TestPort.write(socket, request);
            return TestPort.readAll(socket);
        }
    }

    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout(1);
        try {
            return socket.getInputStream().read() == -1;
        } catch (java.net.SocketTimeoutException open) {
            return false;
        }
    }
}
