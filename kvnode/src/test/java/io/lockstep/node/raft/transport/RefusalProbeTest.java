package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.raft.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalProbeTest {
    private static final int PREFACE_BYTES = 24;

    private final ServerSocket port = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final PeerAddress peer = new PeerAddress("127.0.0.1", port.getLocalPort(), 0);

    RefusalProbeTest() throws IOException {
        port.setSoTimeout(20_000);
    }

    @AfterEach
    void close() throws IOException {
        port.close();
    }

    @Test
    void port_thatIsClosed_refuses() throws IOException {
        port.close();

        assertThat(probe(20_000).join()).isTrue();
    }

    @Test
    void port_thatIsSilent_provesNothing() {
        assertThat(probe(50).join()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0,true", "1,false"})
    void port_thatHangsUp_refusesUnlessItAnswersTheNextConnection(int responseBytes, boolean expected)
            throws Exception {
        var refused = probe(20_000);
        port.accept().close();
        try (Socket second = port.accept()) {
            second.getInputStream().readNBytes(PREFACE_BYTES);
            second.getOutputStream().write(new byte[responseBytes]);
        }

        assertThat(refused.get()).isEqualTo(expected);
    }

    @Test
    void proxy_thatHangsUpOnlyAfterTheFirstBytes_refuses() throws Exception {
        var refused = probe(20_000);
        for (int connection = 0; connection < 2; connection++) {
            try (Socket accepted = port.accept()) {
                assertThat(accepted.getInputStream().readNBytes(PREFACE_BYTES))
                        .asString()
                        .startsWith("PRI * HTTP/2.0");
            }
        }
        assertThat(refused.get()).isTrue();
    }

    private CompletableFuture<Boolean> probe(long timeoutMillis) {
        return new RefusalProbe(TestLoops.CLIENTS, null, Duration.ofMillis(timeoutMillis)).isRefused(peer);
    }
}
