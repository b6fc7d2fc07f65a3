package io.lockstep.node.base.tls;

import com.google.common.net.InetAddresses;
import io.lockstep.proto.pem.AlternativeNames;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The IP addresses and DNS names among the subject alternative names of a certificate. The names are in lower case. */
public record CertificateHosts(List<InetAddress> addresses, List<String> names) {
    private static final String WILDCARD = "*.";

    public static CertificateHosts of(X509Certificate certificate) {
        return new CertificateHosts(
                AlternativeNames.ipAddresses(certificate),
                AlternativeNames.dnsNames(certificate).stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList());
    }

    public boolean isEmpty() {
        return addresses.isEmpty() && names.isEmpty();
    }

    /**
     * Returns the DNS names whose addresses count as the certificate's: first the advertised hosts that it covers, and then its
     * exact names. Leaves out an empty name, which Java would resolve to the loopback.
     */
    public Stream<String> namesToResolve(List<String> advertised) {
        Stream<String> exact = names.stream().filter(name -> !name.startsWith(WILDCARD) && !name.isEmpty());
        return Stream.concat(advertised.stream().filter(this::covers), exact).distinct();
    }

    public boolean hasWildcard() {
        return names.stream().anyMatch(name -> name.startsWith(WILDCARD));
    }

    /** Whether one of the DNS names covers a host name. As in etcd's check, a wildcard may stand for several labels. */
    public boolean covers(String host) {
        String bare = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        return !InetAddresses.isInetAddress(bare)
                && names.stream()
                        .anyMatch(name ->
                                name.startsWith(WILDCARD) ? bare.endsWith(name.substring(1)) : bare.equals(name));
    }

    @Override
    public String toString() {
        return Stream.concat(addresses.stream().map(InetAddresses::toAddrString), names.stream())
                .toList()
                .toString();
    }
}
