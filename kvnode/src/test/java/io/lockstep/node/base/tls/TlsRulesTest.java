package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lockstep.fixtures.TestCa;
import io.lockstep.proto.pem.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsRulesTest {
    @ParameterizedTest
    @CsvSource({
        "db.example, DB.example., true",
        "*.example, db.example, true",
        "*.example, a.db.example, false",
        "*.example, example, false",
        "other.example, common.example, false",
        "::1, 0:0::1, true",
        "10.0.0.1, 10.0.0.10, false"
    })
    void hostName_isMatchedWithTheAlternativeNamesOnly(String named, String allowed, boolean admitted)
            throws Exception {
        X509Certificate[] chain = {
            new TestCa("ca").issue("common.example", named).certificate()
        };
        TlsRules rules = new TlsRules(TlsProtocols.ALL, Optional.empty(), List.of(), List.of("x", allowed));

        assertThat(catchThrowable(() -> rules.check(chain, Set.of())) == null).isEqualTo(admitted);
    }

    @Test
    void certificate_ofARevokedAuthority_isRefused(@TempDir Path folder) throws Exception {
        TestCa root = new TestCa("root");
        TestCa middle = root.authority("middle");
        X509Certificate[] chain = {middle.issue("ann").certificate(), middle.certificate()};
        Path der = Files.write(folder.resolve("crl"), root.revoke(middle.certificate()));

        assertThatThrownBy(() -> TlsRules.NONE.check(chain, Certificates.revoked(der)))
                .hasMessageContaining("CN=middle is revoked");
    }

    @Test
    void revocations_asSeveralBlocksOrAsSomethingElse_areAllReadOrRefused(@TempDir Path folder) throws Exception {
        TestCa ca = new TestCa("ca");
        X509Certificate ann = ca.issue("ann").certificate();
        Path file = folder.resolve("crl");

        Files.writeString(file, TestCa.pem("X509 CRL", ca.revoke()) + TestCa.pem("X509 CRL", ca.revoke(ann)));
        assertThat(Certificates.revoked(file)).containsExactly(ann.getSerialNumber());
        Files.write(file, ca.revoke());
        Files.write(file, ca.revoke(ann), StandardOpenOption.APPEND);
        assertThat(Certificates.revoked(file)).containsExactly(ann.getSerialNumber());
        for (String other : List.of("", TestCa.pem(ann))) {
            Files.writeString(file, other);
            assertThatThrownBy(() -> Certificates.revoked(file)).hasMessageContaining("no certificate revocation list");
        }
    }

    @Test
    void suites_byGosNames_limitTls12AndLeaveOutTheWeakOnes() {
        TlsProtocols protocols = TlsProtocols.of(
                true, true, List.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "TLS_RSA_WITH_AES_128_GCM_SHA256"));

        assertThat(protocols.cipherSuites())
                .containsExactlyInAnyOrder(
                        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
                        "TLS_AES_128_GCM_SHA256",
                        "TLS_AES_256_GCM_SHA384",
                        "TLS_CHACHA20_POLY1305_SHA256");
        assertThat(TlsProtocols.of(true, true, List.of("TLS_AES_128_GCM_SHA256"))
                        .versions())
                .containsExactly("TLSv1.3");
    }

    @Test
    void suites_unknownOrAllWeak_areRefusedWithTheUsableOnes() {
        assertThatThrownBy(() -> TlsProtocols.of(true, true, List.of("AES")))
                .hasMessageContaining("\"AES\" is unknown; choose from TLS_ECDHE_");
        assertThatThrownBy(() -> TlsProtocols.of(true, true, List.of("TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA")))
                .hasMessageContaining("leaves no suite for TLS 1.2");
    }
}
