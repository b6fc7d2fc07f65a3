package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class TlsHandshakeFailureLogTest {
    private final List<String> lines = new ArrayList<>();
    private final TlsHandshakeFailureLog log = new TlsHandshakeFailureLog(lines::add, 0);

    @Test
    void expiredCertificate_isNamedWithItsDate() {
        SSLHandshakeException failure = new SSLHandshakeException("PKIX path validation failed");
        failure.initCause(new CertificateExpiredException("NotAfter: Sat Feb 01 00:00:00 UTC 2025"));
        log.failed("/10.0.0.7:4711", failure, 1);
        assertThat(lines)
                .containsExactly("no TLS connection for client /10.0.0.7:4711: its certificate has expired"
                        + " (NotAfter: Sat Feb 01 00:00:00 UTC 2025)");
    }

    @Test
    void probeThatOnlyConnects_leavesNoLine() {
        log.failed("/10.0.0.7:4711", new ClosedChannelException(), 1);
        assertThat(lines).isEmpty();
    }

    @Test
    void clientThatTriesForEver_fillsNoLog() {
        for (int i = 0; i < 1_000; i++) {
            log.failed("c", new SSLHandshakeException("unknown_ca"), i);
        }
        assertThat(lines).hasSize(TlsHandshakeFailureLog.MAX_LINES);
        log.failed("c", new SSLHandshakeException("unknown_ca"), TimeUnit.MINUTES.toNanos(2));
        assertThat(lines)
                .hasSize(TlsHandshakeFailureLog.MAX_LINES + 1)
                .last()
                .isEqualTo("no TLS connection for client c: unknown_ca (990 more such lines were left out)");
    }
}
