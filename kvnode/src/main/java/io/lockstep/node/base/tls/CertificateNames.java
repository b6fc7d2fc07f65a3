package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.AlternativeNames;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads and matches the names in a certificate by the rules of Go, which etcd uses. */
public final class CertificateNames {
    private CertificateNames() {}

    /** Returns the subject's common name. If there are several, returns the last, which is the most specific. */
    public static Optional<String> commonName(X509Certificate certificate) {
        Optional<String> last = Optional.empty();
        try {
            // getRdns returns the parts in the order in which the certificate has them.
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    last = Optional.of(part.getValue().toString());
                }
            }
        } catch (InvalidNameException e) {
            return Optional.empty();
        }
        return last;
    }

    /**
     * Whether the certificate is valid for any of the hosts. Only subject alternative names count, not the common name.
     */
    static boolean coversAny(X509Certificate certificate, List<String> hosts) {
        return hosts.stream().anyMatch(host -> AlternativeNames.cover(certificate, host));
    }
}
