package io.lockstep.node.base.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads and matches the names in a certificate by the rules of Go, which etcd uses. */
public final class CertificateNames {
    /** The kinds of subject alternative names, as X.509 numbers them. */
    static final int DNS_NAME = 2;

    static final int IP_ADDRESS = 7;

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
    static boolean coversAny(X509Certificate certificate, List<String> hosts) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names != null && names.stream().anyMatch(name -> hosts.stream().anyMatch(host -> covers(name, host)));
    }

    private static boolean covers(List<?> alternative, String host) {
        int kind = (Integer) alternative.get(0);
        String name = String.valueOf(alternative.get(1));
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return kind == IP_ADDRESS && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
        }
        String bare = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        int dot = bare.indexOf('.');
        return kind == DNS_NAME
                && (name.equalsIgnoreCase(bare) || (dot > 0 && name.equalsIgnoreCase("*" + bare.substring(dot))));
    }
}
