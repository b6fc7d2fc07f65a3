package io.lockstep.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The TLS versions and cipher suites of the client and peer ports, and the certificates that each port accepts.
 *
 * @param tls12 whether TLS 1.2 is accepted
 * @param tls13 whether TLS 1.3 is accepted
 * @param cipherSuites the TLS 1.2 suites, by their names in Go; if empty, all that HTTP/2 permits
 * @param selfSignedValidity how long a generated certificate is valid
 * @param peerOutgoing the certificate that this member presents when it connects to another; if empty, that of its peer
 *     port
 * @param checksPeerAddresses whether a member must connect from an address that its certificate names
 */
public record TlsOptions(
        boolean tls12,
        boolean tls13,
        List<String> cipherSuites,
        Duration selfSignedValidity,
        OfPort client,
        OfPort peer,
        Optional<TlsFiles> peerOutgoing,
        boolean checksPeerAddresses) {
    static final Duration YEAR = Duration.ofDays(365);

    public static final TlsOptions DEFAULT =
            new TlsOptions(true, true, List.of(), YEAR, OfPort.DEFAULT, OfPort.DEFAULT, Optional.empty(), true);

    /**
     * The TLS options of one port.
     *
     * @param auto whether the port generates a self-signed certificate if it is given none
     * @param revocations a list of revoked certificates, as PEM or DER
     * @param commonNames the other side's certificate must have one of these common names; empty allows any
     * @param hostNames the other side's certificate must be valid for one of these names or addresses; empty allows any
     */
    public record OfPort(boolean auto, Optional<Path> revocations, List<String> commonNames, List<String> hostNames) {
        public static final OfPort DEFAULT = new OfPort(false, Optional.empty(), List.of(), List.of());

        public OfPort {
            commonNames = List.copyOf(commonNames);
            hostNames = List.copyOf(hostNames);
        }

        /**
         * Refuses restrictions on certificates without a trusted CA: the port would not ask for a certificate at all.
         */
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
