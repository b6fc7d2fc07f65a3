package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.fixtures.TestCa;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tls")
class MemberTrustTest {
    private TestCa ca;
    private PortTrustManager trust;

    @BeforeEach
    void trustCa() throws Exception {
        ca = new TestCa("ca");
        trust = new PortTrustManager(List.of(ca.certificate()), true, (presented, path) -> {});
    }

    private void connect(X509Certificate... chain) throws CertificateException {
        trust.checkClientTrusted(chain, "UNKNOWN");
    }

    /** Private authorities often leave the purposes out. */
    @Test
    void certificate_thatServersMayShow_isAMembers() {
        KeyPurposeId client = KeyPurposeId.id_kp_clientAuth;
        for (KeyPurposeId[] purposes :
                new KeyPurposeId[][] {{}, {client, KeyPurposeId.id_kp_serverAuth}, {KeyPurposeId.anyExtendedKeyUsage}
                }) {
            assertThatCode(() -> connect(ca.goodFor(purposes).issue("m").certificate()))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void certificate_forClientsOnly_isRefusedByName() throws Exception {
        X509Certificate bob =
                ca.goodFor(KeyPurposeId.id_kp_clientAuth).issue("bob").certificate();
        assertThatThrownBy(() -> connect(bob))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("CN=bob is not valid for servers");
    }

    @Test
    void certificate_ofAnAuthorityForClientsOnly_isRefused() throws Exception {
        TestCa ofClients = ca.goodFor(KeyPurposeId.id_kp_clientAuth).authority("clients");
        X509Certificate bob = ofClients.issue("bob").certificate();
        assertThatThrownBy(() -> connect(bob, ofClients.certificate()))
                .hasMessageContaining("CN=clients is not valid for servers");
    }

    @Test
    void certificate_ofAStranger_isRefused() throws Exception {
        X509Certificate stranger = new TestCa("other").issue("m").certificate();
        assertThatThrownBy(() -> connect(stranger)).isInstanceOf(CertificateException.class);
    }
}
