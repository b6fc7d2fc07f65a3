package io.lockstep.node.rpc.port;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any bytes follow the handshake of a WebSocket for watches; {@link FuzzedPort} says what must hold. */
@Tag("full")
public final class WebSocketFuzzTest {
    private static final String HANDSHAKE =
            "GET /v3/watch HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
    private static final String CREATE = "{\"create_request\":{\"key\":\"YQ==\"}}";

    private static FuzzedPort port;

    public static List<byte[]> samples() {
        return Stream.of(
                        frame(0x81, CREATE)
                                + frame(0x82, "{\"cancel_request\":{\"watch_id\":0}}{\"progress_request\":{}}"),
                        frame(0x01, CREATE.substring(0, 9)) + frame(0x89, "ping") + frame(0x80, CREATE.substring(9)),
                        frame(0x8A, "") + frame(0x81, CREATE + " ".repeat(200)))
                .map(frames -> frames.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    /** With a mask of zeros, so that the fuzzer changes the text itself. */
    private static String frame(int first, String text) {
        String length = text.length() < 126 ? "" + (char) (0x80 + text.length()) : "\u00fe\0" + (char) text.length();
        return (char) first + length + "\0\0\0\0" + text;
    }

    public static void fuzzerInitialize() throws IOException {
        port = new FuzzedPort();
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        port.feed(HANDSHAKE, "\r\n\r\n", input);
    }

    @Test
    void samples_createAWatch() throws IOException {
        try (TestPort own = new TestPort()) {
            for (byte[] sample : samples()) {
                try (Socket socket = FuzzedPort.send(own, HANDSHAKE, "\r\n\r\n", sample)) {
                    FuzzedPort.await(socket, "\"created\":true");
                }
            }
        }
    }
}
