package io.lockstep.node.tls;

import io.lockstep.proto.pem.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;

/** The file with the certificate that a port shows. */
public final class CertificateFile {
    private CertificateFile() {}

    /**
     * When the first of the certificates in it ends: from then on the others refuse the port.
     *
     * @throws IOException with a one-line message that names the file and what is wrong with it
     */
    public static Instant end(Path file) throws IOException {
        return Certificates.read(file).stream()
                .map(X509Certificate::getNotAfter)
                .min(Comparator.naturalOrder())
                .orElseThrow()
                .toInstant();
    }
}
