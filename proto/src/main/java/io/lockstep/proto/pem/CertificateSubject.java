package io.lockstep.proto.pem;

import java.util.List;

/**
 * The subject of a certificate.
 *
 * @param commonName the subject's CN, which a node with {@code --client-cert-auth} uses as the user name
 * @param hosts the host names and IP addresses that the certificate is valid for; empty for a client
 */
public record CertificateSubject(String commonName, List<String> hosts, Use use) {
    /** The certificate's extended key usage. */
    public enum Use {
        SERVER,
        CLIENT,
        /** A member is both a server and a client of its peers. */
        BOTH
    }

    /** The longest common name that X.520 allows. */
    private static final int MAX_NAME = 64;

    public CertificateSubject {
        hosts = List.copyOf(hosts);
        if (commonName.isBlank() || commonName.length() > MAX_NAME) {
            throw new IllegalArgumentException("\"" + commonName
                    + "\" can't be the name in a certificate: it needs 1 to " + MAX_NAME + " characters");
        }
    }
}
