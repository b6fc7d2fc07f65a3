package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;

/** Reads the expiry time of the certificate chain that a port presents. */
public final class CertificateExpiry {
    private CertificateExpiry() {}

    /**
     * Returns the earliest expiry of the certificates in the file. From then on, handshakes with the port fail.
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
