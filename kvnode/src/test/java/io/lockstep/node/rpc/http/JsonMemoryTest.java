package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.rpc.EchoStream;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.port.TestPort;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that hold memory and never get on: what each bound does to them, and that others don't notice. */
class JsonMemoryTest {
    private static final int HELD = 1 << 20;
    private static final int PIECE = 100_000;
    private static final int CLIENTS = 15;

    private static final HttpLimits LIMITS = holding(HELD);

    private final List<Socket> sockets = new ArrayList<>();
    private TestPort port;

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        port.close();
    }

    /** No time runs out in these tests: the memory does. */
    private static HttpLimits holding(long bytes) {
        Duration ample = Duration.ofMinutes(10);
        return new HttpLimits(ample, ample, ample, 8 * 1024, 32 * 1024, 600_000, bytes);
    }

    @Test
    @Tag("full")
    void unfinishedBodies_moreThanThereIsMemoryFor_endTheOldest() throws Exception {
        port = new TestPort(TestPort.LIMITS, LIMITS);
        String half = "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 500000\r\n\r\n" + "a".repeat(PIECE);

        for (int i = 0; i < CLIENTS; i++) {
            TestPort.write(connect(), half);
            othersGoOn();
        }

        assertThat(TestPort.readAll(sockets.get(0))).startsWith("HTTP/1.1 408 ");
        assertThat(isOpen(sockets.get(CLIENTS - 1))).isTrue();
        awaitEndedForMemory(4);
    }

    @Test
    @Tag("full")
    void unfinishedBodies_thatComeAllAtOnce_areEndedAsWell() throws Exception {
        port = new TestPort(TestPort.LIMITS, LIMITS);
        String half = "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 500000\r\n\r\n" + "a".repeat(PIECE);

        for (int i = 0; i < CLIENTS; i++) {
            TestPort.write(connect(), half);
        }

        awaitEndedForMemory(1);
    }

    @Test
    void unfinishedHeaders_moreThanThereIsMemoryFor_endTheOldest() throws Exception {
        port = new TestPort(TestPort.LIMITS, LIMITS);
        String half = "GET /version HTTP/1.1\r\n" + ("X-Filler: " + "a".repeat(1000) + "\r\n").repeat(30);

        for (int i = 0; i < 3 * CLIENTS; i++) {
            TestPort.write(connect(), half);
            othersGoOn();
        }

        assertThat(TestPort.readAll(sockets.get(0))).startsWith("HTTP/1.1 408 ");
        assertThat(isOpen(sockets.get(3 * CLIENTS - 1))).isTrue();
    }

    @Test
    void bodyWithoutEnd_isRefusedAndItsClientHearsIt() throws Exception {
        port = new TestPort(TestPort.LIMITS, LIMITS);
        Socket socket = connect();
        TestPort.write(socket, "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
        String chunk = Integer.toHexString(PIECE) + "\r\n" + "a".repeat(PIECE) + "\r\n";

        // It sends on while the response is there, as clients do that first send and then read.
        for (int sent = 0; sent < LIMITS.maxBodyBytes() + 5 * PIECE; sent += PIECE) {
            TestPort.write(socket, chunk);
        }

        assertThat(TestPort.readAll(socket)).startsWith("HTTP/1.1 413 ");
        othersGoOn();
        Awaitility.await().until(() -> metric("lockstep_http_held_bytes") == 0);
    }

    @Test
    void requestsBehindOneThatIsServed_stayWithTheirClient() throws Exception {
        port = new TestPort(TestPort.LIMITS, LIMITS);
        port.node.silent = true;
        Socket socket = connect();
        TestPort.write(socket, "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"Zm9v\"}");
        String more = "GET /version HTTP/1.1\r\n\r\n".repeat(4000);
        Thread client = new Thread(() -> {
            try {
                while (true) {
                    TestPort.write(socket, more);
                }
            } catch (IOException closed) {
                // The test is over.
            }
        });
        client.start();

        // It is stuck in a write: nobody reads.
        Awaitility.await().until(() -> isStuck(client));
        port.node.silent = false;
        othersGoOn();
        socket.close();
        client.join();
    }

    @Test
    @Tag("full")
    void responsesNeverRead_moreThanThereIsMemoryFor_endTheOldest() throws Exception {
        port = new TestPort(TestPort.LIMITS, LIMITS);
        String value = Base64.getEncoder().encodeToString(new byte[400_000]);
        assertThat(port.post("/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"" + value + "\"}")
                        .statusCode())
                .isEqualTo(200);
        String get = "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"Zm9v\"}";

        for (int i = 0; i < CLIENTS; i++) {
            TestPort.write(connect(), get.repeat(20));
            othersGoOn();
        }

        awaitEndedForMemory(1);
        othersGoOn();
    }

    @Test
    void streamsNeverRead_moreThanThereIsMemoryFor_endTheOldest() throws Exception {
        EchoStream echo = new EchoStream();
        echo.answerSnapshotsWith(1_000_000);
        port = new TestPort(TestLimits.DEFAULTS, holding(HELD / 8), echo.table());

        for (int i = 0; i < 5; i++) {
            TestPort.write(connect(), "POST /v3/maintenance/snapshot HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}");
        }

        Awaitility.await().until(() -> echo.ended.get() > 0);
        assertThat(port.post("/v3/lease/keepalive", "{\"ID\":\"7\"}").body()).contains("\"ID\":\"7\"");
    }

    private void othersGoOn() throws Exception {
        assertThat(port.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(port.post("/v3/kv/range", "{\"key\":\"YQ==\"}").body()).contains("\"value\":\"YQ==\"");
    }

    /** A connection that has just arrived is spared, so the port may end it only at its next tick. */
    private void awaitEndedForMemory(int connections) {
        Awaitility.await()
                .until(() -> metric("lockstep_http_ended_connections_total{reason=\"memory\"}") >= connections
                        && metric("lockstep_http_held_bytes") <= HELD);
    }

    private long metric(String name) throws Exception {
        Matcher line = Pattern.compile("(?m)^" + Pattern.quote(name) + " ([0-9.E]+)$")
                .matcher(port.get("/metrics").body());
        return line.find() ? (long) Double.parseDouble(line.group(1)) : 0;
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 * 1024);
        socket.connect(port.address());
        socket.setSoTimeout(10_000);
        sockets.add(socket);
        return socket;
    }

    private static boolean isStuck(Thread thread) throws InterruptedException {
        StackTraceElement[] before = thread.getStackTrace();
        Thread.sleep(200);
        return before.length > 0
                && List.of(before).equals(List.of(thread.getStackTrace()))
                && before[0].isNativeMethod();
    }

    private static boolean isOpen(Socket socket) throws IOException {
        socket.setSoTimeout(50);
        try {
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException open) {
            return true;
        }
    }
}
