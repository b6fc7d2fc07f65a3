package io.lockstep.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The PEM files for TLS connections to the servers. The client judges a server's certificate as etcdctl does. The
 * certificate must have the endpoint's host among its subject alternative names, and the limits of its CAs apply.
 *
 * @param ca the authorities that may sign the servers' certificates; if empty, the JVM's trust store is used
 * @param certificate the client's own certificate chain; give both this and {@code key}, or neither
 * @param key the certificate's private key, not encrypted: RSA, EC or Ed25519, as PKCS#8, PKCS#1 or SEC 1
 */
public record ClientTls(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {
    public ClientTls {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    certificate.isPresent()
                            ? "a client certificate needs its key: give both"
                            : "a client key needs its certificate: give both");
        }
    }

    /** Returns settings that check the servers against the JVM's trust store, without a client certificate. */
    public static ClientTls systemTrust() {
        return new ClientTls(Optional.empty(), Optional.empty(), Optional.empty());
    }
}
