package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.fixtures.TestCa;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class UnderscoreTrustTest {
    @Test
    void member_withAnUnderscore_needsItsNameAndOurAuthority() throws Exception {
        TestCa ca = new TestCa("ca");
        assertThatCode(() -> connect(ca, ca.issue("n", "app_etcd_1"))).doesNotThrowAnyException();
        assertThatThrownBy(() -> connect(ca, ca.issue("n", "app_etcd_2")))
                .hasMessageContaining("does not name app_etcd_1");
        assertThatThrownBy(() -> connect(ca, new TestCa("other").issue("n", "app_etcd_1")))
                .isInstanceOf(CertificateException.class);
    }

    private static void connect(TestCa trusted, TestCa.Issued shown) throws Exception {
        new PortTrustManager(List.of(trusted.certificate()), false, (presented, path) -> {})
                .checkServerTrusted(
                        new X509Certificate[] {shown.certificate()},
                        "UNKNOWN",
                        SSLContext.getDefault().createSSLEngine("app_etcd_1", -1));
    }
}
