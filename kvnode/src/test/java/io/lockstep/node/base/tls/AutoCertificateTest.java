package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.pem.KeyAndCertificateChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutoCertificateTest {
    private static final Instant START = Instant.parse("2049-06-01T00:00:00Z");
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir
    Path folder;

    private X509Certificate at(Instant now) throws IOException {
        AutoCertificate auto = new AutoCertificate(folder);
        auto.ensure(List.of("db.example", "10.0.0.1", "::1"), YEAR, now);
        return KeyAndCertificateChain.read(auto.certificate(), auto.key())
                .chain()
                .get(0);
    }

    @Test
    void certificate_whenNew_isSignedByItsSecretKeyAndNamesTheHosts() throws Exception {
        X509Certificate made = at(START);

        made.verify(made.getPublicKey());
        assertThat(made.getNotBefore().toInstant()).isBetween(START.minus(Duration.ofDays(1)), START);
        assertThat(made.getNotAfter().toInstant()).isEqualTo(START.plus(YEAR));
        assertThat(made.getSubjectAlternativeNames())
                .containsExactly(List.of(2, "db.example"), List.of(7, "10.0.0.1"), List.of(7, "0:0:0:0:0:0:0:1"));
        assertThat(Files.getPosixFilePermissions(folder.resolve("key.pem")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void certificate_atALaterStart_isKeptUnlessExpiredOrUnfinished() throws Exception {
        X509Certificate first = at(START);
        assertThat(at(START.plus(Duration.ofDays(364)))).isEqualTo(first);

        X509Certificate second = at(START.plus(YEAR));
        assertThat(second).isNotEqualTo(first);

        Files.writeString(folder.resolve("cert.pem"), "");
        assertThat(at(START.plus(YEAR))).isNotEqualTo(second);
    }
}
