package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.tls.AcceptedChain.Review;
import io.lockstep.node.base.tls.AcceptedChain.Trust;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class AcceptedChainTest {
    private static final long BEGAN_NANOS = 100;

    private final long nowMillis = System.currentTimeMillis();
    private final AtomicInteger verifications = new AtomicInteger();
    private final List<X509Certificate> chain;
    private final X509Certificate briefCa;

    AcceptedChainTest() throws Exception {
        chain = List.of(new TestCa("ca").issue("ann").certificate());
        briefCa = new TestCa("brief", new TestCa.Validity(Duration.ZERO, Duration.ofHours(1))).certificate();
    }

    private Trust loadedAt(long nanos) {
        return new Trust(nanos, List.of(briefCa), any -> verifications.incrementAndGet());
    }

    /** Returns how often three looks at the connection verify its chain. */
    private int verificationsOf(AcceptedChain accepted, long loadedNanos, long atMillis) {
        for (int check = 0; check < 3; check++) {
            assertThat(accepted.refusal(new Review(loadedAt(loadedNanos), atMillis)))
                    .isEmpty();
        }
        return verifications.getAndSet(0);
    }

    private static long afterExpiryOf(X509Certificate certificate) {
        return certificate.getNotAfter().getTime() + 1;
    }

    @Test
    void chain_isVerifiedOnceForEachReloadAndEachExpiry_andNeverOtherwise() {
        AcceptedChain accepted = new AcceptedChain(chain, BEGAN_NANOS);

        assertThat(verificationsOf(accepted, 1, nowMillis)).isZero();
        assertThat(verificationsOf(accepted, 200, nowMillis)).isOne();
        assertThat(verificationsOf(accepted, 200, afterExpiryOf(briefCa))).isOne();
        assertThat(verificationsOf(accepted, 200, afterExpiryOf(chain.get(0)))).isOne();
    }

    @Test
    void chain_whoseHandshakeOverlappedAReload_isVerified() {
        assertThat(verificationsOf(new AcceptedChain(chain, BEGAN_NANOS), BEGAN_NANOS + 1, nowMillis))
                .isOne();
    }

    @Test
    void chain_ofASessionThatWasResumedAfterAnExpiry_isVerified() {
        assertThat(verificationsOf(new AcceptedChain(chain, BEGAN_NANOS), 1, afterExpiryOf(briefCa)))
                .isOne();
    }

    @Test
    void connections_withOneCertificate_shareOneVerification() {
        AcceptedChain.Check refusing = any -> {
            verifications.incrementAndGet();
            throw new CertificateException("revoked");
        };
        Review review = new Review(new Trust(200, List.of(), refusing), nowMillis);
        for (int connection = 0; connection < 5_000; connection++) {
            assertThat(new AcceptedChain(chain, BEGAN_NANOS).refusal(review)).contains("revoked");
        }
        assertThat(verifications).hasValue(1);
    }
}
