package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class PeerTlsFailureLogTest {
    private final List<String> lines = new ArrayList<>();
    private final PeerTlsFailureLog log = new PeerTlsFailureLog(lines::add);

    private void fail(Throwable failure, int second) {
        log.failed("from peer a", failure, () -> "own fault", TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void failures_thatKeepOccurring_areOneLineEach_andAreLoggedAgainAfterAPause() {
        for (int second = 0; second < 600; second++) {
            fail(new SSLException("Received fatal alert: unknown_ca"), second);
            fail(new NotSslRecordException("bytes " + second), second);
        }
        fail(new NotSslRecordException("bytes"), 700);

        assertThat(lines)
                .containsExactly(
                        "no TLS connection from peer a: it refuses this member's certificate (unknown_ca): own fault",
                        "no TLS connection from peer a: it does not use TLS",
                        "no TLS connection from peer a: it does not use TLS");
    }

    @Test
    void probesOfThePort_leaveNoLine() {
        fail(new ClosedChannelException(), 0);
        fail(new IOException("Connection reset"), 0);
        fail(new SslHandshakeTimeoutException("handshake timed out"), 0);

        assertThat(lines).isEmpty();
    }

    @Test
    void stranger_withEverNewFailures_fillsNoLog() {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            fail(new SSLException("failure " + attempt), 0);
        }
        assertThat(lines).hasSize(PeerTlsFailureLog.MAX_FAILURES);
    }
}
