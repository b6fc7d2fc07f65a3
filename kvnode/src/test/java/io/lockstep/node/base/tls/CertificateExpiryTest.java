package io.lockstep.node.base.tls;

import static io.lockstep.fixtures.TestCertificate.ca;
import static io.lockstep.fixtures.TestCertificate.leaf;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCertificate;
import io.lockstep.fixtures.TestCertificate.Signed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class CertificateExpiryTest {
    @TempDir
    Path folder;

    private Instant end(Signed own, Signed... trusted) throws IOException {
        return CertificateExpiry.end(new PemFiles(
                TestCertificate.write(folder.resolve("crt"), List.of(own)),
                folder.resolve("key"),
                Optional.of(TestCertificate.write(folder.resolve("ca"), List.of(trusted)))));
    }

    private static Instant notAfter(Signed signed) {
        return signed.certificate().getNotAfter().toInstant();
    }

    @Test
    void end_isThatOfTheCaIfItExpiresFirst_unlessItWasRenewed() throws Exception {
        TestCertificate authority = ca("ca");
        Signed brief = authority.validFor(Duration.ofHours(1)).selfSigned();
        Signed renewed = authority.validFor(Duration.ofDays(9)).selfSigned();
        Signed own = leaf("port").by(brief);
        Signed old = ca("old").expired().selfSigned();

        assertThat(end(own, old, brief, ca("other").selfSigned())).isEqualTo(notAfter(brief));
        assertThat(end(own, old, brief, renewed)).isEqualTo(notAfter(own));
        assertThat(end(own, old)).isEqualTo(notAfter(old));
    }
}
