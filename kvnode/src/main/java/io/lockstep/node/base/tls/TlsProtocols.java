package io.lockstep.node.base.tls;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The TLS versions and cipher suites that a port accepts, by their names in the JDK. They never exceed what HTTP/2
 * permits: no CBC, no RSA key exchange, nothing before TLS 1.2.
 */
public record TlsProtocols(List<String> versions, List<String> cipherSuites) {
    private static final String TLS_12 = "TLSv1.2";
    private static final String TLS_13 = "TLSv1.3";

    public static final TlsProtocols ALL = new TlsProtocols(List.of(TLS_13, TLS_12), Http2SecurityUtil.CIPHERS);

    /**
     * The suites that Go knows and HTTP/2 forbids. They are skipped without an error, since lists written for etcd
     * often include them.
     */
    private static final Pattern WEAK =
            Pattern.compile("TLS_RSA_WITH_\\w+|TLS_ECDHE_(RSA|ECDSA)_WITH_\\w*(CBC|RC4)\\w+");

    /**
     * Selects versions and suites. As in Go, the list restricts only TLS 1.2, because all suites of TLS 1.3 are secure.
     *
     * @param suites the suites by their names in Go; empty allows all
     * @throws IllegalArgumentException if a suite is unknown, or none of them can be used
     */
    public static TlsProtocols of(boolean tls12, boolean tls13, List<String> suites) {
        List<String> named = suites.stream().map(TlsProtocols::jdkName).toList();
        List<String> usable = ALL.cipherSuites.stream()
                .filter(suite -> !isOfTls12(suite) || named.isEmpty() || named.contains(suite))
                .toList();
        boolean hasTls12 = usable.stream().anyMatch(TlsProtocols::isOfTls12);
        if (tls12 && !hasTls12 && (!tls13 || named.stream().anyMatch(TlsProtocols::isOfTls12))) {
            throw new IllegalArgumentException("\"" + String.join(",", suites) + "\" leaves no suite for TLS 1.2 that"
                    + " HTTP/2 permits; add one of " + suitesOfTls12());
        }
        List<String> versions = new ArrayList<>();
        if (tls13) {
            versions.add(TLS_13);
        }
        if (tls12 && hasTls12) {
            versions.add(TLS_12);
        }
        return new TlsProtocols(List.copyOf(versions), usable);
    }

    /**
     * Checks that a suite fits the server's key. A TLS 1.2 suite needs either an RSA or an EC key; TLS 1.3 works with
     * both.
     *
     * @throws IOException if no handshake can succeed with this key
     */
    void requireSuiteFor(PrivateKey key, Path file) throws IOException {
        String prefix = key.getAlgorithm().startsWith("RSA") ? "TLS_ECDHE_RSA_" : "TLS_ECDHE_ECDSA_";
        if (!versions.contains(TLS_13) && cipherSuites.stream().noneMatch(suite -> suite.startsWith(prefix))) {
            throw new IOException("TLS 1.3 is off, and --cipher-suites has no suite for the " + key.getAlgorithm()
                    + " key in " + file + ": add " + prefix + "WITH_AES_128_GCM_SHA256");
        }
    }

    private static String jdkName(String suite) {
        String name = suite.endsWith("_POLY1305") ? suite + "_SHA256" : suite;
        if (!ALL.cipherSuites.contains(name) && !WEAK.matcher(name).matches()) {
            throw new IllegalArgumentException("\"" + suite + "\" is unknown; choose from " + suitesOfTls12());
        }
        return name;
    }

    private static boolean isOfTls12(String suite) {
        return suite.contains("_WITH_");
    }

    private static String suitesOfTls12() {
        return String.join(
                ", ", ALL.cipherSuites.stream().filter(TlsProtocols::isOfTls12).toList());
    }
}
