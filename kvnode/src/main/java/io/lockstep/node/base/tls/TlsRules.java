package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.RefusedCertificateException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a port requires of the other side, besides a certificate that a trusted CA has signed.
 *
 * @param revocations a file that lists revoked certificates
 * @param commonNames the other side's certificate must have one of these common names; empty allows any
 * @param hostNames the other side's certificate must be valid for one of these names or addresses; empty allows any
 */
public record TlsRules(
        TlsProtocols protocols, Optional<Path> revocations, List<String> commonNames, List<String> hostNames) {
    public static final TlsRules NONE = new TlsRules(TlsProtocols.ALL, Optional.empty(), List.of(), List.of());

    /** @param revoked the revoked serial numbers; as in etcd, they match regardless of the issuer */
    static void requireNotRevoked(List<X509Certificate> chain, Set<BigInteger> revoked) throws CertificateException {
        for (X509Certificate certificate : chain) {
            if (revoked.contains(certificate.getSerialNumber())) {
                throw new RefusedCertificateException(
                        certificate,
                        "is revoked (serial " + certificate.getSerialNumber().toString(16) + ")");
            }
        }
    }

    void check(X509Certificate[] chain, Set<BigInteger> revoked) throws CertificateException {
        requireNotRevoked(List.of(chain), revoked);
        X509Certificate own = chain[0];
        if (!commonNames.isEmpty()
                && CertificateNames.commonName(own)
                        .filter(commonNames::contains)
                        .isEmpty()) {
            throw new RefusedCertificateException(own, "has none of the allowed common names " + commonNames);
        }
        if (!hostNames.isEmpty() && !CertificateNames.coversAny(own, hostNames)) {
            throw new RefusedCertificateException(own, "is for none of the allowed host names " + hostNames);
        }
    }
}
