package io.lockstep.proto.pem;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/** The side of a connection for which a certificate is used. */
public enum CertificatePurpose {
    CLIENT("1.3.6.1.5.5.7.3.2", "clients", "clientAuth"),
    SERVER("1.3.6.1.5.5.7.3.1", "servers", "serverAuth");

    private static final String ANY = "2.5.29.37.0";

    private final String oid;
    private final String users;
    private final String usage;

    CertificatePurpose(String oid, String users, String usage) {
        this.oid = oid;
        this.users = users;
        this.usage = usage;
    }

    /** A certificate without an extended key usage, which many private CAs issue, is valid for all purposes. */
    void require(X509Certificate certificate) throws RefusedCertificateException {
        if (!isAllowedBy(certificate)) {
            throw new RefusedCertificateException(
                    certificate, "is not valid for " + users + " (its extended key usage lacks " + usage + ")");
        }
    }

    private boolean isAllowedBy(X509Certificate certificate) {
        try {
            List<String> allowed = certificate.getExtendedKeyUsage();
            return allowed == null || allowed.contains(oid) || allowed.contains(ANY);
        } catch (CertificateParsingException damaged) {
            return false;
        }
    }
}
