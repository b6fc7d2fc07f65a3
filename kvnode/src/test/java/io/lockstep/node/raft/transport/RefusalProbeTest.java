package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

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

        assertThat(RefusalProbe.isRefused(peer, Duration.ofSeconds(20))).isTrue();
    }

    @Test
    void port_thatIsSilent_provesNothing() {
        assertThat(RefusalProbe.isRefused(peer, Duration.ofMillis(50))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0,true", "1,false"})
    void port_thatHangsUp_refusesUnlessItAnswersTheNextConnection(int answerBytes, boolean expected) throws Exception {
        var refused = CompletableFuture.supplyAsync(() -> RefusalProbe.isRefused(peer, Duration.ofSeconds(20)));
        port.accept().close();
        try (Socket second = port.accept()) {
            second.getOutputStream().write(new byte[answerBytes]);
        }

        assertThat(refused.get()).isEqualTo(expected);
    }
}
