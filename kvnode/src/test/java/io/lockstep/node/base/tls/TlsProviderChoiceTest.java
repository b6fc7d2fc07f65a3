package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCa;
import io.netty.handler.ssl.SslProvider;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class TlsProviderChoiceTest {
    private final Throwable noCertificate =
            new SSLHandshakeException("error:100000c0:SSL routines:OPENSSL_internal:PEER_DID_NOT_RETURN_A_CERTIFICATE");
    private static final long TRIAL_NANOS = TlsProviderChoice.TRIAL.toNanos();

    private final TlsProviderChoice choice = new TlsProviderChoice("port", true);

    @Test
    void hostWithoutACertificate_getsTheJdkForAWhile_andOthersDoNot() {
        choice.onFailure("a", noCertificate, 0);
        choice.onFailure("b", new ClosedChannelException(), 0);

        assertThat(choice.forHost("a", TRIAL_NANOS - 1)).isEqualTo(SslProvider.JDK);
        assertThat(choice.forHost("b", 1)).isEqualTo(SslProvider.OPENSSL);
        assertThat(choice.forHost("a", TRIAL_NANOS)).isEqualTo(SslProvider.OPENSSL);
    }

    @Test
    void tooManyHosts_pushOutTheOneThatFailedLongestAgo() {
        for (int host = 0; host < TlsProviderChoice.MAX_HOSTS; host++) {
            choice.onFailure("h" + host, noCertificate, 0);
        }
        choice.onFailure("h0", noCertificate, 1);
        choice.onFailure("new", noCertificate, 2);

        assertThat(choice.forHost("h0", 3)).isEqualTo(SslProvider.JDK);
        assertThat(choice.forHost("h1", 3)).isEqualTo(SslProvider.OPENSSL);
    }

    @Test
    void keyThatBoringSslLacks_endsItsUseForAllHosts_withOneLine() throws Exception {
        TestCa ca = new TestCa("ca");
        try (LogLines log = new LogLines(TlsProviderChoice.class)) {
            choice.onCertificate(ca.certificate());
            assertThat(choice.forHost("a", 0)).isEqualTo(SslProvider.OPENSSL);

            choice.onCertificate(ca.issueWithKey("ann", "Ed25519").certificate());
            choice.onCertificate(ca.issueWithKey("bob", "Ed25519").certificate());

            assertThat(choice.forHost("a", 0)).isEqualTo(SslProvider.JDK);
            assertThat(log.all()).singleElement().asString().contains("CN=ann has another key");
        }
    }
}
