package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.rpc.EchoStream;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.port.TestPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams over a WebSocket, as a browser opens it. */
class WebSocketTest {
    private final EchoStream echo = new EchoStream();
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private TestPort port;

    @BeforeEach
    void start() throws IOException {
        port = new TestPort(TestLimits.DEFAULTS, echo.table());
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void messages_areRequestsAndResponses() throws Exception {
        WebSocket socket = open("/v3/lease/keepalive");

        socket.sendText("{\"ID\":\"7\"}", true).join();
        assertThat(next()).isEqualTo("{\"result\":{\"ID\":\"7\"}}");
        socket.sendText("{\"ID\":", false).join();
        socket.sendText("\"8\"}{\"ID\":9}", true).join();
        assertThat(next()).isEqualTo("{\"result\":{\"ID\":\"8\"}}");
        assertThat(next()).isEqualTo("{\"result\":{\"ID\":\"9\"}}");
        socket.sendPing(ByteBuffer.allocate(4)).join();
        assertThat(next()).isEqualTo("pong");

        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertThat(next()).isEqualTo("closed 1000");
        Awaitility.await().until(() -> echo.ended.get() == 1);
    }

    @Test
    void failure_isTheLastMessage() throws Exception {
        WebSocket socket = open("/v3/lease/keepalive");

        socket.sendText("{\"ID\":\"13\"}", true).join();

        assertThat(next()).contains("\"http_code\":404").contains("requested lease not found");
        assertThat(next()).isEqualTo("closed 1000");
    }

    /** A frame is held until it is whole: its length alone is enough to refuse it. */
    @Test
    void frame_tooLong_endsTheConnection() throws Exception {
        try (Socket socket = port.connect()) {
            BufferedReader response = upgrade(socket);
            byte[] textOf100000 = {(byte) 0x81, (byte) 0xff, 0, 0, 0, 0, 0, 1, (byte) 0x86, (byte) 0xa0, 0, 0, 0, 0};
            socket.getOutputStream().write(textOf100000);

            assertThat(response.readLine())
                    .as("a close frame with status 1009")
                    .startsWith("\u0088")
                    .contains("\u0003\u00f1");
        }
        Awaitility.await().until(() -> echo.ended.get() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void frame_thatIsNeverComplete_endsWithATimeout(boolean isAfterAMessage) throws Exception {
        Duration ample = Duration.ofMinutes(10);
        HttpLimits limits = new HttpLimits(ample, Duration.ofMillis(300), ample, 1024, 2048, 4096, 1 << 20);
        try (TestPort impatient = new TestPort(TestLimits.DEFAULTS, limits, echo.table());
                Socket socket = impatient.connect()) {
            BufferedReader response = upgrade(socket);
            if (isAfterAMessage) {
                socket.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x82, 0, 0, 0, 0, '{', '}'});
            }
            socket.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x8a, 0, 0, 0, 0, '{'});

            assertThat(response.lines().collect(Collectors.joining())).contains("request timed out");
        }
    }

    @Test
    void callWithOneResponse_isNoWebSocket() {
        assertThatThrownBy(() -> open("/v3/kv/range")).hasMessageContaining("WebSocketHandshakeException");
    }

    private static BufferedReader upgrade(Socket socket) throws IOException {
        String request = "GET /v3/lease/keepalive HTTP/1.1\r\nHost: x\r\nConnection: keep-alive, Upgrade\r\n"
                + "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        BufferedReader response =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
        assertThat(response.readLine()).startsWith("HTTP/1.1 101 ");
        while (!response.readLine().isEmpty()) {}
        return response;
    }

    private WebSocket open(String path) {
        URI uri = URI.create("ws://127.0.0.1:" + port.address().getPort() + path);
        return HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(uri, new Listener())
                .join();
    }

    private String next() throws InterruptedException {
        return String.valueOf(heard.poll(10, TimeUnit.SECONDS));
    }

    private final class Listener implements WebSocket.Listener {
        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            heard.add(text.toString());
            socket.request(1);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
            heard.add("pong");
            socket.request(1);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            heard.add("closed " + status);
            return CompletableFuture.completedFuture(null);
        }
    }
}
