package io.lockstep.proto.pem;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads and matches a certificate's subject alternative names by the rules of Go, which etcd uses. The JDK's own reader
 * drops all names if one of them is unusual, and its matcher refuses a host with an underscore. Damaged names, which {@link
 * CertificateVerifier} refuses, cause an unchecked exception here.
 */
public final class AlternativeNames {
    /** The DER tags of the kinds of name that Go knows. */
    static final int EMAIL = 0x81;

    public static final int DNS_NAME = 0x82;
    static final int URI = 0x86;
    public static final int IP_ADDRESS = 0x87;

    private static final String BYTE = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile("(" + BYTE + "\\.){3}" + BYTE);
    private static final Pattern IPV6_DECORATION = Pattern.compile("^\\[|%.*|]$");

    private AlternativeNames() {}

    /** Whether the certificate is valid for this host name or IP address. Its common name does not count. */
    public static boolean cover(X509Certificate certificate, String host) {
        String bare = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return address(host)
                .map(address -> ipAddresses(certificate).contains(address))
                .orElseGet(() -> dnsNames(certificate).stream().anyMatch(name -> matches(name, bare)));
    }

    /** Whether a DNS name, whose first label may be a wildcard, matches the host. */
    public static boolean matches(String name, String host) {
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host) || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot)));
    }

    public static List<String> dnsNames(X509Certificate certificate) {
        return of(certificate).stream()
                .filter(name -> name.tag() == DNS_NAME)
                .map(Der.Element::text)
                .toList();
    }

    public static List<InetAddress> ipAddresses(X509Certificate certificate) {
        return of(certificate).stream()
                .filter(name -> name.tag() == IP_ADDRESS)
                .flatMap(name -> address(name).stream())
                .toList();
    }

    /** Returns the names of the kinds that Go knows. */
    static List<Der.Element> of(X509Certificate certificate) {
        return CertificateExtension.SUBJECT_ALTERNATIVE_NAME.elementsIn(certificate).stream()
                .filter(AlternativeNames::isOfKnownKind)
                .toList();
    }

    static boolean isOfKnownKind(Der.Element name) {
        return name.tag() == EMAIL || name.tag() == DNS_NAME || name.tag() == URI || name.tag() == IP_ADDRESS;
    }

    static boolean isWellFormed(Der.Element name) {
        return name.tag() == IP_ADDRESS
                ? address(name).isPresent()
                : name.text().chars().allMatch(character -> character < 0x80);
    }

    static String describe(Der.Element name) {
        return name.tag() == IP_ADDRESS
                ? address(name).map(InetAddress::getHostAddress).orElse("")
                : name.text();
    }

    /** Returns the address if the host is one. It never looks up a name. */
    static Optional<InetAddress> address(String host) {
        try {
            if (host.indexOf(':') >= 0) {
                String bare = IPV6_DECORATION.matcher(host).replaceAll("");
                return Optional.of(InetAddress.getByName("[" + bare + "]"));
            }
            return IPV4.matcher(host).matches() ? Optional.of(InetAddress.getByName(host)) : Optional.empty();
        } catch (UnknownHostException noAddress) {
            return Optional.empty();
        }
    }

    private static Optional<InetAddress> address(Der.Element name) {
        try {
            return Optional.of(InetAddress.getByAddress(name.content()));
        } catch (UnknownHostException wrongLength) {
            return Optional.empty();
        }
    }
}
