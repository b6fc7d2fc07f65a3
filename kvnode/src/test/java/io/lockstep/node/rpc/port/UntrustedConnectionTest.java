package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.base.tls.TlsProtocols;
import io.lockstep.node.base.tls.TlsRules;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.http.HttpLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients are plain sockets, which ignore GOAWAY. */
@Tag("full")
@Tag("tls")
class UntrustedConnectionTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final List<SSLSocket> sockets = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws IOException {
        for (SSLSocket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void revocation_closesTheConnectionsOfThatCertificate_alsoResumedOnes_andNoOthers() throws Exception {
        TestCa ca = new TestCa("ca");
        TestCa.Issued revoked = ca.issue("bob");
        Path list = Files.write(directory.resolve("crl"), ca.revoke());
        try (TestPort port = start(ca, ca, list);
                LogLines log = new LogLines("io.lockstep.node.base.tls.OpenTlsConnections")) {
            List<SSLSocket> ofBob = new ArrayList<>();
            for (String version : List.of("TLSv1.2", "TLSv1.3")) {
                TestClient bob = new TestClient(ca, revoked);
                SSLSocket first = http2(bob, port, version);
                SSLSocket resumed = http2(bob, port, version);
                assertThat(resumed.getSession().getCreationTime())
                        .as("resumed")
                        .isEqualTo(first.getSession().getCreationTime());
                ofBob.addAll(List.of(first, resumed));
            }
            SSLSocket ann = http2(new TestClient(ca, ca.issue("ann")), port, "TLSv1.3");

            Path next = Files.write(directory.resolve("next"), ca.revoke(revoked.certificate()));
            Files.move(next, list, StandardCopyOption.ATOMIC_MOVE);

            for (SSLSocket socket : ofBob) {
                TestPort.readAll(socket);
            }
            Awaitility.await().until(() -> !log.warnings().isEmpty());
            assertThat(log.warnings())
                    .singleElement()
                    .asString()
                    .contains("client port: closed 4 connections", "CN=bob is revoked");
            SniffingTest.write(ann, "\0\0\10\6\0\0\0\0\0still on");
            awaitText(ann, "still on"); // the response to that PING
        }
    }

    @Test
    void expiry_closesTheConnection() throws Exception {
        TestCa ca = new TestCa("ca");
        Path list = Files.write(directory.resolve("crl"), ca.revoke());
        // On a busy machine, a certificate may expire before its first handshake.
        for (Duration validity = Duration.ofSeconds(2); ; validity = validity.multipliedBy(2)) {
            TestCa brief = new TestCa("brief", new TestCa.Validity(Duration.ofHours(1), validity));
            try (TestPort port = start(ca, brief, list)) {
                SSLSocket socket;
                try {
                    socket = http2(new TestClient(ca, brief.issue("bob")), port, "TLSv1.2");
                } catch (IOException | AssertionError e) {
                    assertThat(brief.certificate().getNotAfter()).as("%s", e).isInThePast();
                    continue;
                }

                TestPort.readAll(socket);

                assertThat(brief.certificate().getNotAfter()).isInThePast();
                return;
            }
        }
    }

    private TestPort start(TestCa ca, TestCa ofClients, Path revocations) throws Exception {
        ClientTls tls = new ClientTls(
                directory.resolve("server.crt"),
                directory.resolve("server.key"),
                Optional.of(ofClients.writeTo(directory.resolve("ca.crt"))),
                new TlsRules(TlsProtocols.ALL, Optional.of(revocations), List.of(), List.of()));
        ca.issue("server").writeTo(tls.certificate(), tls.key());
        return new TestPort(new FakeNode(), TestPort.LIMITS, HttpLimits.of(TestPort.LIMITS), Optional.of(tls));
    }

    /** Opens a call and never finishes it, so that HTTP/2 by itself would keep the connection open. */
    private SSLSocket http2(TestClient client, TestPort port, String version) throws Exception {
        SSLSocket socket = client.connect(port.address(), version);
        sockets.add(socket);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        String headers = header(":method", "POST")
                + header(":scheme", "https")
                + header(":path", "/etcdserverpb.Watch/Watch")
                + header("content-type", "application/grpc")
                + header("te", "trailers");
        String frame = "\0\0" + (char) headers.length() + "\1\4\0\0\0\1" + headers;
        SniffingTest.write(socket, SniffingTest.PREFACE + SniffingTest.EMPTY_SETTINGS + frame);
        SniffingTest.write(socket, "\0\0\10\6\0\0\0\0\0accepted");
        awaitText(socket, "accepted");
        return socket;
    }

    private static String header(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    private static void awaitText(SSLSocket socket, String text) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(text) < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the connection is open").isNotNegative();
            read.append((char) next);
        }
    }
}
