package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Reads when handshakes with a port begin to fail because a certificate has expired. */
public final class CertificateExpiry {
    private CertificateExpiry() {}

    /**
     * Returns the earliest expiry of the port's certificates and of their CA. If the trusted CAs include no issuer of those
     * certificates, the one that lasts longest stands for it.
     *
     * @throws IOException with a one-line message that names the file and what is wrong with it
     */
    public static Instant end(PemFiles files) throws IOException {
        List<X509Certificate> chain = Certificates.read(files.certificate());
        Instant ofChain = Collections.min(ends(chain));
        if (files.authorities().isEmpty()) {
            return ofChain;
        }
        List<X500Principal> names =
                chain.stream().map(X509Certificate::getIssuerX500Principal).toList();
        List<X509Certificate> trusted = Certificates.read(files.authorities().get());
        List<X509Certificate> issuers = trusted.stream()
                .filter(authority -> names.contains(authority.getSubjectX500Principal()))
                .toList();
        Instant ofCa = Collections.max(ends(issuers.isEmpty() ? trusted : issuers));
        return ofCa.isBefore(ofChain) ? ofCa : ofChain;
    }

    private static List<Instant> ends(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .toList();
    }
}
