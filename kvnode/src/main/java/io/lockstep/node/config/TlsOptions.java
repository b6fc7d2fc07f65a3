package io.lockstep.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What TLS is limited to on both ports, and whom each of them admits.
 *
 * @param tls12 whether TLS 1.2 is accepted
 * @param tls13 whether TLS 1.3 is accepted
 * @param cipherSuites those of TLS 1.2, by Go's names; empty: all that HTTP/2 permits
 * @param selfSignedValidity of a certificate that a port generates
 * @param peerOutgoing what this member shows when it connects to another; empty: the certificate of its peer port
 */
public record TlsOptions(
        boolean tls12,
        boolean tls13,
        List<String> cipherSuites,
        Duration selfSignedValidity,
        OfPort client,
        OfPort peer,
        Optional<TlsFiles> peerOutgoing) {
    static final Duration YEAR = Duration.ofDays(365);

    public static final TlsOptions DEFAULT =
            new TlsOptions(true, true, List.of(), YEAR, OfPort.DEFAULT, OfPort.DEFAULT, Optional.empty());

    /**
     * The options of one port.
     *
     * @param auto whether it generates a certificate if it is given none
     * @param revocations a list of revoked certificates, as PEM or DER
     * @param commonNames the other side's certificate must have one of these; empty: any
     * @param hostNames it must be valid for one of these names or addresses; empty: any
     */
    public record OfPort(boolean auto, Optional<Path> revocations, List<String> commonNames, List<String> hostNames) {
        public static final OfPort DEFAULT = new OfPort(false, Optional.empty(), List.of(), List.of());

        public OfPort {
            commonNames = List.copyOf(commonNames);
            hostNames = List.copyOf(hostNames);
        }

        /** Without an authority nobody is asked for a certificate, so these limits would protect nothing. */
        void requireAuthority(Optional<TlsFiles> files, String port, Setting<Path> authority) {
            boolean limits = revocations.isPresent() || !commonNames.isEmpty() || !hostNames.isEmpty();
            if (limits && files.flatMap(TlsFiles::trustedCa).isEmpty()) {
                String setting = revocations.isPresent()
                        ? "-crl-file"
                        : commonNames.isEmpty() ? "-cert-allowed-hostname" : "-cert-allowed-cn";
                throw new ConfigException("--" + port + setting + " needs --" + authority.name()
                        + ": without it, nobody is asked for a certificate");
            }
        }
    }

    public TlsOptions {
        cipherSuites = List.copyOf(cipherSuites);
        if (!tls12 && !tls13) {
            throw new ConfigException("--tls-min-version is above --tls-max-version: change one of them");
        }
    }
}
